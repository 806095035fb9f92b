"""The part gateway: a virtual IP on two nodes, under koi with `tiebreak gateway` and under keepalived."""

from bench.comparison.build import Build
from bench.comparison.hosts import CLIENT, NAMES
from bench.comparison.keepalived import Keepalived
from bench.comparison.koi import Koi
from bench.comparison.options import Options
from bench.comparison.part_vip import run_faults
from bench.comparison.product import VipProduct
from bench.comparison.results import Part

PAIR = NAMES[:2]


class KoiWithGateway(Koi):
    def __init__(self, build: Build, options: Options) -> None:
        super().__init__(build, options.profile, probe_millis=options.probe_millis)
        self.names = PAIR

    def describe(self) -> str:
        return ", ".join([f"profile {self.profile}", "two nodes with tiebreak gateway", *self.vip_settings])

    def cluster_keys(self) -> str:
        return f"tiebreak gateway {CLIENT}"


def measure(options: Options, part: Part) -> None:
    part.method = "The faults of part vip on two nodes. The client is koi's gateway."
    known = (*(KoiWithGateway(build, options) for build in options.builds), Keepalived(PAIR))
    products: list[VipProduct] = [product for product in known if options.runs(product.name, part)]
    part.configurations |= {product.name: product.describe() for product in products}
    run_faults(options, part, products, "gateway ")
