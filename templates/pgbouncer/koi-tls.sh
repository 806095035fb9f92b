# shellcheck shell=bash disable=SC2154
# The certificate that koi keeps in the service's folder tls. The pooler reads copies, which outlast a
# change of that folder.

has_own_certificate() {
  [[ -n ${TLS_CERT:-} || " ${settings[*]}" == *' client_tls_cert_file '* ]]
}

# The id is written last, so it is read first: a later change of any file then shows as another id.
read_certificate_id() {
  certificate_id='' verifies=''
  [[ $tls != off && -z ${TLS_CERT:-} && -s tls/id ]] || return 0 # else koi does not keep the folder
  certificate_id=$(<tls/id)
  [[ ! -e tls/verify ]] || verifies=true
}

offers_tls() {
  has_own_certificate || [[ -n $certificate_id ]]
}

lacks_required_certificate() {
  [[ $tls == require ]] && ! offers_tls
}

copy_certificate() {
  local name text
  for name in ${certificate_id:+ca.crt server.crt server.key}; do
    text=$(<"tls/$name") || fail "Cannot read $PWD/tls/$name."
    store "$name" "$text"
  done
}

# Prints the file of the authority with which the database is verified; nothing if it is not.
server_authority() {
  echo "${TLS_CA:-${verifies:+$STATE_FOLDER/ca.crt}}"
}

tls_settings() {
  local mode=prefer authority
  [[ $tls != require ]] || mode=require
  if offers_tls; then
    printf 'client_tls_%s\n' "sslmode = $mode" "cert_file = ${TLS_CERT:-$STATE_FOLDER/server.crt}" \
      "key_file = ${TLS_KEY:-$STATE_FOLDER/server.key}"
    # Without a file of its own PgBouncer loads the system's authorities, and ends if there are none.
    [[ -e /etc/ssl/certs/ca-certificates.crt || -e /etc/pki/tls/certs/ca-bundle.crt ]] ||
      echo "client_tls_ca_file = ${TLS_CERT:-$STATE_FOLDER/ca.crt}"
  fi
  authority=$(server_authority)
  [[ -z $authority ]] || printf 'server_tls_%s\n' "sslmode = verify-full" "ca_file = $authority"
}

# RELOAD only logs a certificate that it cannot use. SET reads the files too, and says if that has failed.
load_certificate() {
  local output file=$STATE_FOLDER/loaded
  [[ -n $certificate_id ]] && ! has_own_certificate || return 0
  [[ ! -e $file || $(<"$file") != "$certificate_id" ]] || return 0
  if output=$(console -c "SET client_tls_cert_file = '${STATE_FOLDER//\'/\'\'}/server.crt'") &&
    [[ $output != *'could not be applied'* ]]; then
    store loaded "$certificate_id"
  else
    rm -f "$STATE_FOLDER/inputs" # the files are copied again
    echo "KOI_PROBLEM [PGBOUNCER_CERTIFICATE_REJECTED] PgBouncer cannot use the certificate in $PWD/tls"
    echo "KOI_ADVICE see the cause in the system's log"
  fi
}

report_tls() {
  if [[ $tls == off ]]; then
    has_own_certificate || ((${KOI_FEATURE_LEVEL:-0} < 6)) || echo "KOI_LACKS tls tls offer"
  elif has_own_certificate; then
    echo "KOI_CERTIFICATE own"
  elif [[ -s $STATE_FOLDER/loaded && -n $certificate_id ]]; then
    echo "KOI_CERTIFICATE $(<"$STATE_FOLDER/loaded")"
  fi
}
