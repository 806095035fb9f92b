"""The part puts: koi's store and etcd under the load generator of bench/kv."""

import subprocess
from contextlib import ExitStack
from pathlib import Path

from bench.comparison.etcd import Etcd
from bench.comparison.koi import Koi
from bench.comparison.options import Options, product_of, record_failure, say
from bench.comparison.product import StoreProduct
from bench.comparison.results import Part
from harness.cluster import ROOT, Failure

CLIENTS, VALUE_BYTES, KEYS = 32, 256, 1000
WARM_UP_SECONDS = 1


def put_load(store: StoreProduct, kvload: Path, clients: int, seconds: float) -> tuple[float, float]:
    """Puts a second, and their median time in ms."""
    store.await_healthy()
    load = (clients, WARM_UP_SECONDS, seconds, VALUE_BYTES, KEYS)
    output = store.await_leader().run(kvload, product_of(store.name), store.client_endpoint(), *load)
    puts, taken, median_micros, *_ = map(float, output.split())
    return puts / taken, median_micros / 1000


def measure(options: Options, part: Part) -> None:
    part.method = (
        f"kvload.c puts values of {VALUE_BYTES} bytes on the leader's node for {options.put_seconds:g} s a "
        "round, to koi by its Unix socket and to etcd by gRPC on loopback. All members share one disk."
    )
    known = (*(Koi(build, "normal") for build in options.builds), Etcd())
    stores: list[StoreProduct] = [each for each in known if options.runs(each.name, part)]
    if not stores:
        return
    with ExitStack() as cleanup:
        for store in stores:
            part.configurations[store.name] = store.describe()
            cleanup.enter_context(store).start_all()
        kvload = stores[0].lan.folder / "kvload"
        subprocess.run(["cc", "-std=c11", "-O2", "-o", kvload, ROOT / "bench/kvload.c"], check=True)
        for store in list(stores):  # or the first turn would share the machine with the others' start
            try:
                store.await_healthy()
            except Failure as failure:
                record_failure(part, "put rate", store.name, failure)
                stores.remove(store)
        for metric, clients in (("put rate", CLIENTS), ("put latency", 1)) * options.put_rounds:
            for store in stores:
                try:
                    rate, millis = put_load(store, kvload, clients, options.put_seconds)
                except Failure as failure:
                    record_failure(part, metric, store.name, failure)
                else:
                    part.series(metric, store.name).add(millis if clients == 1 else rate)
                    say(f"{store.name}, {clients} clients: {rate:.0f} puts a second, median {millis:.2f} ms")
