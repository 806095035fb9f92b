# shellcheck shell=sh
# What `status` says about a server's certificates. Open connections outlast their expiry, so nothing else
# shows it before a failover.

CERTIFICATE_NOTICE_DAYS=14

# list_certificates FILE: prints END|ISSUER|SUBJECT for each one in it, with the end as openssl writes it.
list_certificates() {
  openssl crl2pkcs7 -nocrl -certfile "$1" | openssl pkcs7 -print_certs -text -noout | awk '
    sub(/^ *Issuer: */, "") { issuer = $0 }
    sub(/^ *Not After *: */, "") { end = $0 }
    sub(/^ *Subject: */, "") { print end "|" issuer "|" $0 }'
}

# Prints the ends of such lines in seconds since 1970, the earliest first.
sort_certificate_ends() {
  cut -s -d '|' -f 1 | date -f - +%s | sort -n
}

# print_certificate_ends CHAIN [AUTHORITIES]: prints SECONDS FILE for each, or - for unknown seconds.
# A chain needs all its certificates. Of the authorities only one is needed, which has issued the chain.
print_certificate_ends() (
  chain=$(list_certificates "$1")
  end=$(printf '%s\n' "$chain" | sort_certificate_ends | head -n 1)
  printf '%s %s\n' "${end:--}" "$1"
  [ -n "${2:-}" ] || exit 0
  authorities=$(list_certificates "$2")
  issuers=$(printf '%s\n' "$chain" = "$authorities" |
    awk -F '|' '$0 == "=" { trusted = 1 } !trusted { issuer[$2] } trusted && $3 in issuer')
  end=$(printf '%s\n' "${issuers:-$authorities}" | sort_certificate_ends | tail -n 1)
  printf '%s %s\n' "${end:--}" "$2"
)

# judge_certificate END NOW FILE COMMAND: the command makes the server read a renewed file.
judge_certificate() {
  if [ "$1" = - ]; then
    printf 'KOI_NOTICE The expiry of %s cannot be read\nKOI_ADVICE check the file, or install openssl\n' "$3"
    return 0
  fi
  [ $(($1 - $2)) -lt $((CERTIFICATE_NOTICE_DAYS * 86400)) ] || return 0
  keyword=KOI_NOTICE verb=expires
  if [ "$1" -le "$2" ]; then
    verb=expired
    [ "${KOI_FEATURE_LEVEL:-0}" -lt 4 ] || keyword=KOI_PROBLEM
  fi
  printf '%s The certificate %s %s on %s\n' "$keyword" "$3" "$verb" "$(date -u -d "@$1" '+%F at %R UTC')"
  echo "KOI_ADVICE renew it, then run \`koi apply\` if the cluster definition has the file, and else $4"
}

# report_certificates CACHE LOAD COMMAND CHAIN [AUTHORITIES]: LOAD changes when the server may have read
# the files again. Only then are they read here, because that costs more than the rest of `status`.
report_certificates() (
  if ! ends=$({ read -r load && [ "$load" = "$2" ] && cat; } 2>/dev/null <"$1"); then
    ends=$(print_certificate_ends "$4" "${5:-}" 2>/dev/null)
    if ! printf '%s\n' "$ends" | grep -q '^-'; then
      { printf '%s\n' "$2" "$ends" >"$1"; } 2>/dev/null || : # a full disk only costs time
    fi
  fi
  today=$(date +%s)
  printf '%s\n' "$ends" | while read -r end file; do judge_certificate "$end" "$today" "$file" "$3"; done
)
