"""Runs a Java program with pgJDBC, HikariCP and MariaDB Connector/J.

The jars are Debian's. $KOI_TEST_JARS is a class path with other versions, which come first.
"""

import os
import shutil
from pathlib import Path

JARS = {
    "libpostgresql-jdbc-java": ("postgresql",),
    "libhikaricp-java": ("HikariCP", "slf4j-api", "slf4j-nop"),
    "libmariadb-java": ("mariadb-java-client",),
}


def jars_of(package: str) -> list[str]:
    return [f"/usr/share/java/{name}.jar" for name in JARS[package]]


def missing_for_jdbc() -> str | None:
    """The reason to skip a test, or None."""
    missing = [package for package in JARS if not all(map(os.path.exists, jars_of(package)))]
    if shutil.which("javac") is None:
        missing.append("default-jdk-headless")
    return f"missing: {', '.join(missing)}" if missing else None


def java_command(source: Path, *arguments: str) -> list[str]:
    """The command that compiles and runs one source file, which must be valid Java 17."""
    jars = [os.environ.get("KOI_TEST_JARS"), *(jar for package in JARS for jar in jars_of(package))]
    flags = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx128m"]
    return ["java", *flags, "-cp", ":".join(filter(None, jars)), str(source), *arguments]
