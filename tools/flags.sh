# What the JVMs are started with; sourced by bin/build, which trains the AOT caches with the very same
# flags (a cache that was made with others is refused) and writes them into build/launch.

# Protobuf's runtime uses sun.misc.Unsafe, our clocks and signals call libc: both are meant, no warning.
# No /tmp/hsperfdata: a file that is mapped and written by a daemon is a page fault waiting for a disk.
# The JVM's own warnings belong on stderr: stdout is for programs that read it. Of its AOT cache only errors:
# it also warns that one of a thousand small pieces could not be used, which costs nothing.
# Cached adapters are machine code for the processor that trained the cache: an older one dies of SIGILL.
common="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED \
-XX:-UsePerfData -Xlog:disable -Xlog:all=warning:stderr -Xlog:aot=error:stderr \
-Xlog:aot+codecache+stubs=error:stderr -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"

# A command lives for a tenth of a second: no collector threads, no second compiler.
# 64 MB hold the import of a full store; more is taken only to edit a koi.conf at its limits.
flags_koi="$common -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms64m -Xmx256m"

# A daemon lives for months on little. Serial: one thread allocates, and pauses of a heap this small
# are about a millisecond; G1 would cost threads and memory. Out of memory ends the process,
# for the lease ends safely and a half-dead daemon does not. C1 only: with C2 a node
# takes 25 MB more, and more CPU while it compiles; later neither was shown to be better.
# 128 MB are what a full store may take for an instant (Weight.MOST); what is not used is given back
# (HeapTrim). With pages of 64 KiB, as some arm64 kernels have, the JVM refuses stacks below 448 KiB.
# SweeperThreshold: by default the JVM makes a full collection whenever compiled code has grown by 7 MB.
# That stops it for 40 to 60 ms, which is more than a lease of profile instant can bear.
flags_koinode="$common -XX:+UseSerialGC -Xms16m -Xmx128m -Xss512k -XX:+UseCompactObjectHeaders \
-XX:TieredStopAtLevel=1 -XX:+ExitOnOutOfMemoryError -XX:MaxHeapFreeRatio=50 -XX:-ShrinkHeapInSteps \
-XX:SweeperThreshold=100"

# `koinode --witness` adds these: 128 MB of address space for each of WitnessLayout.MAX_CLUSTERS, of which
# WitnessProcess keeps only what is in use.
flags_witness="-Xmx8g -XX:NewSize=4m -XX:MaxNewSize=32m -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=20"

# The lines of koinode's launcher that set $witness to them. With real-time priority a busy elector would
# keep the others from the processor. Without the limit, the many threads would each use a malloc arena.
witness_lines() {
  cat <<EOF
witness=
case " \$* " in *" --witness"[\ =]*)
  witness="$flags_witness"
  export KOI_PRIORITY=normal MALLOC_ARENA_MAX=2
  ;;
esac
EOF
}

# The simulation is one long computation on one thread: the second compiler pays.
flags_sim="$common -XX:+UseSerialGC -Xmx768m -XX:+ExitOnOutOfMemoryError"
