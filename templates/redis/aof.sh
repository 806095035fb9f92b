# shellcheck shell=bash disable=SC2034,SC2154 # shared with `service`
# The append-only files. The server loads a shortened file without complaint, so koi.aof records how long
# the last one was at a known replication offset. The record counts only for the term in koi.state.

readonly MANIFEST=appendonlydir/appendonly.aof.manifest

# The recorded size of a file that lacks writes which are in memory. Only a rewrite makes up for them.
readonly UNSAVED=999999999999999999

declare -A record
files=whole last_file=''

has_files() {
  [[ -s $MANIFEST || -s appendonly.aof ]]
}

load_record() {
  local line='' number='([0-9]+)' word='([^ ]+)'
  record=()
  [[ ! -s koi.aof ]] || read -r line <koi.aof
  [[ $line =~ ^"$term"\ $word\ $number\ $number\ $number\ $word\ $word$ ]] || return 0
  record=([state]=${BASH_REMATCH[1]} [offset]=${BASH_REMATCH[2]} [seq]=${BASH_REMATCH[3]}
    [size]=${BASH_REMATCH[4]} [replid]=${BASH_REMATCH[5]} [source]=${BASH_REMATCH[6]})
}

# save_record STATE OFFSET SIZE: for the last file that inspect_files saw. It is overwritten in place, so
# that it needs no free space. Fails if there is no record afterwards.
save_record() {
  local replid=${record[replid]:--} source=${record[source]:--}
  # A master takes a new replication id when its first replica connects.
  if [[ $replid == - && $1 != frozen && ${info[repl_backlog_active]-} == 1 ]]; then
    replid=${info[master_replid]} source=${info[master_host]:--}
  fi
  { echo "$term $1 $2 $last_seq $3 $replid $source" 1<>koi.aof; } 2>/dev/null || rm -f koi.aof
  load_record
  [[ -n ${record[state]-} ]]
}

# Compares the files with the manifest and the record. Sets `files` to whole, short or missing; `last_file`,
# `last_seq` and `last_size`.
inspect_files() {
  local manifest=- latest
  load_record
  while true; do
    latest=
    [[ ! -s $MANIFEST ]] || read -r -d '' latest <"$MANIFEST"
    # The end of a rewrite deletes files, so a fault counts only if the manifest is still the same.
    [[ $latest != "$manifest" ]] || return 0
    manifest=$latest
    compare_files "$manifest"
    [[ $files != whole ]] || return 0
  done
}

compare_files() {
  local name seq type size recent_files=() # the recorded file and later ones, unless it was rewritten
  files=whole last_file='' last_seq=0 last_size=0
  while read -r _ name _ seq _ type _; do
    [[ $type == [bi] ]] || continue
    [[ -e appendonlydir/$name ]] || files=missing
    [[ $type == i ]] || continue
    last_file=appendonlydir/$name last_seq=$seq
    [[ $seq != "${record[seq]-}" && ${#recent_files[@]} == 0 ]] || recent_files+=("$last_file")
  done <<<"$1"
  [[ -n $1 ]] || files=missing
  [[ $files == whole ]] || return 0
  [[ -z $last_file ]] || last_size=$(stat -L -c %s "$last_file" 2>/dev/null) || files=missing last_size=0
  size=$last_size
  ((${#recent_files[@]} < 2)) || size=$(stat -L -c %s "${recent_files[0]}" 2>/dev/null)
  if ((last_seq < ${record[seq]:-0} || (${#recent_files[@]} > 0 && size < ${record[size]:-0}))); then
    files=short
  fi
}

# Whether something has written to the files since they were frozen. A rewrite begins an empty file.
has_grown() {
  [[ ${record[state]-} == frozen ]] || return 1
  if ((last_seq == record[seq])); then ((last_size > record[size])); else ((last_size > 0)); fi
}

# Whether the server's writes go to no file that it would load. That is so without appendonly, and from then
# or from a full resynchronisation until the rewrite has ended; it writes to a temporary file meanwhile.
is_unsaved() {
  local temporary=appendonlydir/temp-appendonly.aof.incr
  [[ ${info[aof_enabled]} == 0 ]] ||
    [[ ${info[aof_rewrite_in_progress]} == 1 && -e $temporary && ! $last_file -nt $temporary ]]
}

# Whether the files hold all that the memory holds.
is_durable() {
  [[ $files == whole && ${info[loading]} == 0 && ${info[aof_rewrite_scheduled]} == 0 ]] && ! is_unsaved
}

# Keeps a crash from passing the files off as complete.
record_unsaved() {
  [[ $files == whole ]] && is_unsaved || return 0
  save_record "$state" "${record[offset]:-0}" "$UNSAVED" && sync koi.aof .
  files=short
}
