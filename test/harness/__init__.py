"""What the tests, chaos, the benchmarks and the demo share: clusters, networks, databases and checks.

`test/run`, `bin/chaos`, `bin/demo` and `bench/run` put the repository on PYTHONPATH.
"""
