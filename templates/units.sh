# shellcheck shell=sh
# Functions for the scripts `units`, which print the systemd units that would run a template's server.

# units_like PATTERN...: the installed units and the loaded instances with such names.
units_like() {
  {
    systemctl list-unit-files --no-legend --full -- "$@" || :  # it fails if none matches
    systemctl list-units --no-legend --full --plain --all -- "$@"
  } | awk '$1 !~ /@\.service$/ && $2 != "alias" && $2 != "not-found" && !seen[$1]++ { print $1 }'
}

# read_unit UNIT: sets unit_command to its ExecStart=, with the variables replaced, and unit_variables to
# lines NAME=VALUE. Both are empty if there is no such unit.
read_unit() {
  unit_variables=$(systemctl show -p Environment -p EnvironmentFiles -p ExecStart -- "$1") || exit 1
  unit_variables=$(printf '%s\n' "$unit_variables" | awk '
    function assign(text, at) {
      if (!(at = index(text, "="))) return
      gsub(/^["\047]|["\047][ \t]*$/, "", text)
      at = index(text, "=")
      value = substr(text, at + 1)
      sub(/^["\047]/, "", value)
      variable[substr(text, 1, at - 1)] = value
    }
    sub(/^Environment=/, "") {
      for (rest = $0; match(rest, /"([^"\\]|\\.)*"|[^ ]+/); rest = substr(rest, RSTART + RLENGTH)) {
        assign(substr(rest, RSTART, RLENGTH))
      }
    }
    sub(/^EnvironmentFiles=/, "") { sub(/ \(ignore_errors=[a-z]*\)$/, ""); files[++count] = $0 }
    sub(/^ExecStart=.* argv\[\]=/, "") { sub(/ ; ignore_errors=.*/, ""); command = $0 }
    END {
      for (i = 1; i <= count; i++) {
        while ((getline line <files[i]) > 0) if (line ~ /^[A-Za-z_][A-Za-z0-9_]*=/) assign(line)
      }
      while (match(command, /\$([{][A-Za-z0-9_]+[}]|[A-Za-z0-9_]+)/)) {
        name = substr(command, RSTART + 1, RLENGTH - 1)
        done = done substr(command, 1, RSTART - 1)
        command = substr(command, RSTART + RLENGTH)
        gsub(/[{}]/, "", name)
        if (name in variable) done = done variable[name]
      }
      print done command
      for (name in variable) print name "=" variable[name]
    }')
  unit_command=$(printf '%s\n' "$unit_variables" | sed -n 1p)
  unit_variables=$(printf '%s\n' "$unit_variables" | sed 1d)
}

# unit_option NAME: the values of this option in unit_command, as in `-D VALUE` or `--datadir=VALUE`.
# systemctl shows no quotes, so a value ends before the next option.
unit_option() {
  printf '%s\n' "$unit_command" | awk -v name="$1" '{
    for (i = split($0, options, / +-/); i > 1; i--) {
      option = "-" options[i]
      if (index(option, name) != 1) continue
      value = substr(option, length(name) + 1)
      if (!sub(/^( +|=)/, "", value) && name ~ /^--/) continue
      sub(/ +$/, "", value)
      print value
    }
  }'
}

# is_same_path A B: also if it does not exist yet, as while a database is cloned.
is_same_path() {
  [ -n "$1" ] && { [ "$1" -ef "$2" ] || [ "$(readlink -m -- "$1")" = "$(readlink -m -- "$2")" ]; }
}
