# shellcheck shell=sh disable=SC2034,SC2154
# Finds out whether the archive has two histories that went on side by side, as after a restore on a second
# cluster. The highest number then does not tell which one the user means.

# find_segment_size END-LSN END-SEGMENT: sets `segment_size` to one that suits this end of a backup. The
# database on this node may be another one.
find_segment_size() {
  parse_lsn "$1"
  for megabytes in 16 32 64 128 256 512 1024 8 4 2 1; do
    segment_size=$((megabytes << 20))
    if [ $((((offset - 1) & 0xFFFFFFFF) / segment_size)) = $((0x${2#????????????????})) ]; then return 0; fi
  done
  segment_size=$((16 << 20))
}

# Sets `arrivals` to a line of TIME TIMELINE END-OFFSET SEGMENT for each backup, and for the last segment of
# each timeline. An archive is large, so only the last folder of each timeline is listed.
read_arrivals() {
  arrivals='' seen=''
  while read -r _ _ time on end _ segment; do
    [ -n "$segment" ] || continue
    find_segment_size "$end" "$segment"
    arrivals="$arrivals$time $((0x$on)) $offset $segment$NEWLINE"
  done <<EOF
$backups
EOF
  list_archive '' '^[0-9A-F]{16}$' --sort=desc || fail "The archive cannot be listed: $errors"
  for folder in $output; do
    [ "${folder%????????}" != "$seen" ] || continue
    list_archive "/$folder" '^[0-9A-F]{24}-' --output=json || fail "The archive cannot be listed: $errors"
    last=$(printf %s "$output" | tr '}' '\n' |
      sed -nE 's/.*"([0-9A-F]{24})-.*"time":([0-9]+).*/\1 \2/p' | sort | tail -n 1)
    [ -n "$last" ] || continue
    seen=${folder%????????}
    segment_start "${last% *}"
    arrivals="$arrivals${last#* } $((0x$seen)) $((offset + segment_size)) ${last% *}$NEWLINE"
  done
}

# print_arrivals true|false TIMELINE HISTORY: those inside, or outside, this history; the newest first.
print_arrivals() {
  printf %s "$arrivals" | sort -k 1,1nr -k 2,2nr | while read -r time on end segment; do
    if is_in_history "$on" "$end" "$3" "$2"; then inside=true; else inside=false; fi
    if [ "$inside" = "$1" ]; then echo "$time $on $segment"; fi
  done
}

# print_own_restore HISTORY OTHER-HISTORY: the time of the first restore that only the first one has.
print_own_restore() {
  printf '%s\n' "$2" '=' "$1" | awk '
    $0 == "=" { own = 1 }
    $1 == "#" && $2 == "restored" { if (!own) shared[$0]; else if (!($0 in shared)) { print $4; exit } }'
}

# print_rival TIMELINE HISTORY LAST-WRITE [TARGET]: prints TIME TIMELINE of the newest arrival outside this
# history that came after its last write, or after the restore that should have ended the other timeline.
# A target before that moment has only one meaning.
print_rival() {
  print_arrivals false "$1" "$2" | awk '!seen[$2]++' | while read -r time on _; do
    other=$(archived_history "$on" 2>/dev/null </dev/null) || other= # then no restore counts as shared
    since=$(print_own_restore "$2" "$other")
    if [ "$time" -gt "${since:=$3}" ] && [ "${4:-$since}" -ge "$since" ]; then
      echo "$time $on"
      break
    fi
  done
}

# refuse_ambiguity TIMELINE HISTORY IS-RUNNING [TARGET]
refuse_ambiguity() {
  written=$(print_arrivals true "$1" "$2")
  written=${written%% *}
  : "${written:=0}"
  if "$3"; then written=$(date +%s); fi
  rival=$(print_rival "$1" "$2" "$written" "${4:-}")
  [ -n "$rival" ] || return 0
  other=$(archived_history "${rival#* }" 2>/dev/null) || other=
  fail "The stanza $STANZA has two histories, as after a restore on a second cluster." \
    "$(describe_timeline "$1" "$written" "$2" "$other")" \
    "$(describe_timeline "${rival#* }" "${rival% *}" "$other" "$2")" \
    "Choose one with --timeline $1 or --timeline ${rival#* }." \
    "During an upgrade, run \`koi upgrade finalize\` first."
}

# describe_timeline TIMELINE LAST-WRITE HISTORY OTHER-HISTORY
describe_timeline() {
  since=$(print_own_restore "$3" "$4")
  echo "Timeline $1 ${since:+comes from a restore at $(utc "$since"), and }was last written at $(utc "$2")."
}
