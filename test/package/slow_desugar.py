"""dist/Desugar.java: a program gives the same results after it was rewritten, and links nothing for them."""

import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

SAMPLE = """
import java.util.*;

public class Sample {
  sealed interface Shape {
    default int kind() { return switch (this) { case Dot _ -> 1; case Box _ -> 2; }; }
  }
  record Dot() implements Shape {}
  record Box(boolean z, byte b, char c, short s, int i, long l, float f, double d, String t, Shape in)
      implements Shape {}

  static int classify(Object o) {
    return switch (o) {
      case null -> 0;
      case Box box when box.i() > 0 -> 1;
      case Box(var z, var b, var c, var s, var i, var l, var f, var d, var t, Dot _) -> 2;
      case Shape shape -> 10 + shape.kind();
      case int[] _, String _ -> 3;
      default -> 4;
    };
  }

  public static void main(String[] arguments) {
    List<Object> all = new ArrayList<>(Arrays.asList(null, "text", 7, new Dot(), new Dot()));
    for (int n = -2; n <= 10; n++) {
      all.add(new Box(n == 0, (byte) (n == 1 ? -1 : 0), n == 2 ? 'x' : 'y', (short) (n == 3 ? -1 : 0),
          n == 4 ? 1 : 0, n == 5 ? 1L << 40 : 0, n == 6 ? -0f : 0f, n == 7 ? 0 : Double.NaN,
          n == 8 ? null : new String("t"), n == 9 ? null : n == 10 ? (Shape) all.getLast() : new Dot()));
    }
    System.out.println(classify(new int[0]));
    for (Object one : all) {
      System.out.println(List.of(classify(one), Objects.hashCode(one)));
      for (Object other : all) System.out.print(one != null && one.equals(other) ? 1 : 0);
    }
  }
}
"""


def run(*command):
    return subprocess.run(command, cwd=ROOT, check=True, text=True, stdout=subprocess.PIPE).stdout


class DesugarTest(unittest.TestCase):
    def test_switches_equals_and_hash_codes_stay_the_same(self):
        tools = Path(run("sh", "-c", '. dist/jdk.sh && use_jdk_25 && echo "$JAVA_HOME"').strip()) / "bin"
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        jar = folder / "sample.jar"
        (folder / "Sample.java").write_text(SAMPLE, encoding="utf-8")
        run(tools / "javac", folder / "Sample.java")
        with zipfile.ZipFile(jar, "w") as archive:
            for file in folder.glob("*.class"):
                archive.write(file, file.name)

        def results_and_classes():
            log = folder / "classes.log"
            printed = run(tools / "java", f"-Xlog:class+load:file={log}::filecount=0", "-cp", jar, "Sample")
            return printed, log.read_text(encoding="utf-8")

        before, loaded_before = results_and_classes()
        run(tools / "java", "-cp", jar, "dist/Desugar.java", jar)
        after, loaded_after = results_and_classes()
        self.assertEqual(before, after)
        for bootstrap in ("java.lang.runtime.SwitchBootstraps", "java.lang.runtime.ObjectMethods"):
            self.assertIn(bootstrap, loaded_before)
            self.assertNotIn(bootstrap, loaded_after)
