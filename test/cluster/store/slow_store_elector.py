"""The rest of what the elector promises, with a store: see test_store_elector.

Left out, since they say nothing about the elector: masters that are mute or deaf are cut off by the same
rules as those whose cable is pulled, and what a person types is refused before anybody is asked.
"""

from cluster.timing import test_cut
from cluster.timing import test_maintenance
from cluster.daemon import test_orders
from cluster.daemon import test_stop
from harness.case import LONG_LEASE

ELECTORS = 'electors "a, b, c"'


class WithStore:
    """An election and a grant each wait for flushes, so short leases would test the disk."""

    cluster = ELECTORS
    rest = LONG_LEASE


class StoreCutOffTest(WithStore, test_cut.MasterCutOffTest):
    def assert_in_time(self, seconds, bound):
        """bench/cut measures these times with a store."""

    test_a_master_that_nobody_hears_is_replaced = None
    test_a_master_that_hears_nobody_is_replaced = None


class StoreStopTest(WithStore, test_stop.CleanStopTest):
    pass


class StoreMaintenanceTest(WithStore, test_maintenance.MaintenanceTest):
    test_orders_wait_until_it_is_over = None


class StoreBeginsInMaintenanceTest(WithStore, test_maintenance.BeginsInMaintenanceTest):
    pass


class StoreOrdersTest(WithStore, test_orders.OrdersTest):
    test_local_speaks_of_the_node_where_it_is_asked = None
    test_a_node_that_nobody_has_is_refused = None


class StoreOrdersCutOffTest(WithStore, test_orders.CutOffTest):
    pass
