# shellcheck shell=sh disable=SC2154 # set by flags.sh and the caller
# Makes the AOT caches; sourced by bin/build and bin/package after flags.sh and jars.sh. The caller sets
# train_java, train_lib (the folder with the jars, which gets the caches) and train_logs.

# train NAME FLAGS MODULE ARGUMENT...: a run that ends by itself leaves its classes, loaded and linked, in
# a cache. How it ends does not matter. Without a cache all works, only slower: that is said, not fatal.
# In two steps, because the JVM's own second step splits its options at spaces.
train() {
  cache=$train_lib/$1.aot log=$train_logs/train-$1.log flags=$2 path=$(class_path "$3" "$train_lib")
  shift 3
  # shellcheck disable=SC2086 # flags are words
  {
    "$train_java" $flags -XX:AOTMode=record -XX:AOTConfiguration="$cache.config" \
      -Dkoi.guard="$train_lib/koi-guard" -cp "$path" "$@" || true
    "$train_java" $flags -XX:AOTMode=create -XX:AOTConfiguration="$cache.config" -XX:AOTCache="$cache" \
      -XX:ErrorFile="$log.crash" -cp "$path" || rm -f "$cache"
  } >"$log" 2>&1
  rm -f "$cache.config"
  if [ ! -s "$cache" ]; then
    rm -f "$cache"
    say "no ${cache##*/}, so that program starts slower; see $log"
  fi
}

# koinode --train is two clusters, in a folder below java.io.tmpdir, whose masters move. Then it says
# "trained", and goes on until its standard input ends. Meanwhile koi gives an order and asks for a status:
# trained on these it is twice as fast as trained on its help. Commands that need picocli are left out: its
# classes are too old to be cached, and JDK 25.0.3 crashes while it links their users.
train_both() {
  say "training the AOT caches"
  work=$(mktemp -d)
  daemon_log=$train_logs/train-koinode.log
  rm -f "$daemon_log"
  mkfifo "$work/input"
  train koinode "$flags_koinode" node -Djava.io.tmpdir="$work" dev.koi.node.Main --train <"$work/input" &
  daemon=$!
  exec 8>"$work/input"
  until grep -qsx trained "$daemon_log" || ! kill -0 "$daemon" 2>/dev/null; do sleep 0.05; done
  grep -qsx trained "$daemon_log" ||
    say "the training of koinode failed, its first failover is slower; see $daemon_log"
  train koi "$flags_koi" cli dev.koi.cli.Training "$work"/koi-train*/a/koi.conf
  exec 8>&-
  wait "$daemon"
  rm -rf "$work"
}
