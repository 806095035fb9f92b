# shellcheck shell=sh disable=SC2154,SC2016 # set by flags.sh and the caller; expanded by the launcher
# Makes LIB/drivers, from where the templates' scripts run the drivers. Sourced after train.sh.

driver_modules="drivers/postgresql drivers/mariadb"

# A driver waits for its database nearly all the time, so it gets little memory and only one compiler.
# The server that it starts must inherit the limit of open files unchanged.
flags_driver="$common -Xlog:aot*=off:stderr -Xlog:cds*=off:stderr -XX:+UseSerialGC -Xms4m -Xmn1m -Xmx256m \
-XX:+UseCompactObjectHeaders -XX:TieredStopAtLevel=1 -XX:ArchiveRelocationMode=0 -XX:-MaxFDLimit \
-XX:+ExitOnOutOfMemoryError -XX:+DisableAttachMechanism -XX:TrimNativeHeapInterval=30000"

# make_drivers LIB JAVA: the launcher expands JAVA, in which $here is its folder. Needs train_java and
# train_logs.
make_drivers() (
  train_lib=$1/drivers
  mkdir "$train_lib"
  copy_jars "$driver_modules" "$train_lib"
  chmod 644 "$train_lib"/*.jar
  touch -d @1700000000 "$train_lib"/*.jar # a cache is refused if a jar's time differs
  # One cache serves all drivers: the training of any of them loads the classes of all jars.
  train drivers "$flags_driver -XX:-AOTRecordTraining" "$driver_modules" \
    dev.koi.drivers.postgresql.PostgresqlDriver --train </dev/null
  grep -qx trained "$train_logs/train-drivers.log" ||
    die "the drivers do not run; see $train_logs/train-drivers.log"
  for main in postgresql.PostgresqlDriver mariadb.MariadbDriver; do
    cat >"$train_lib/${main%.*}" <<END
#!/bin/sh
here=\${0%/*}
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
export LC_ALL=C.UTF-8
set -f
exec "$2" $flags_driver \\
  -XX:AOTCache="\$here/drivers.aot" -cp "$(class_path "$driver_modules" '$here')" dev.koi.drivers.$main "\$@"
END
    chmod +x "$train_lib/${main%.*}"
  done
  chmod -R u=rwX,go=rX "$train_lib"
)
