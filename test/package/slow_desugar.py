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

  record Bag(int[] items) {}
  enum Colour { RED, GREEN }

  static String withoutNullLabel(Shape shape) {
    try {
      return switch (shape) { case Dot _ -> "dot"; case Box _ -> "box"; };
    } catch (NullPointerException e) {
      return "thrown";
    }
  }

  /** These switches are not rewritten, so they run only on request. */
  static int constants(Object o, Integer number) {
    int first = switch (o) { case Colour.RED -> 1; case Colour _ -> 2; case null, default -> 3; };
    return first + switch (number) { case 7 -> 10; case Integer n when n < 0 -> 20; case Integer _ -> 30; };
  }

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
    if (arguments.length > 0) {
      System.out.print(List.of(constants(Colour.RED, 7), constants(Colour.GREEN, -1), constants(null, 1)));
      return;
    }
    int[] items = {1};
    Bag bag = new Bag(items);
    System.out.println(List.of(bag.equals(new Bag(items)), bag.equals(new Bag(items.clone())),
        bag.hashCode() == items.hashCode(), withoutNullLabel(null), withoutNullLabel(new Dot())));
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
        run(tools / "javac", "-g", folder / "Sample.java")
        with zipfile.ZipFile(jar, "w") as archive:
            for file in folder.glob("*.class"):
                archive.write(file, file.name)

        def results_and_classes():
            log = folder / "classes.log"
            printed = run(tools / "java", f"-Xlog:class+load:file={log}::filecount=0", "-cp", jar, "Sample")
            return printed, log.read_text(encoding="utf-8")

        before, loaded_before = results_and_classes()
        run(tools / "java", "-Dstrip=true", "-cp", jar, "dist/Desugar.java", jar)
        after, loaded_after = results_and_classes()
        self.assertEqual(before, after)
        self.assertEqual(run(tools / "java", "-cp", jar, "Sample", "constants"), "[11, 22, 33]")
        for bootstrap in ("java.lang.runtime.SwitchBootstraps", "java.lang.runtime.ObjectMethods"):
            self.assertIn(bootstrap, loaded_before)
            self.assertNotIn(bootstrap, loaded_after)
        listing = run(tools / "javap", "-l", "-c", "-p", "-cp", jar, "Sample")
        self.assertIn("LineNumberTable", listing)
        self.assertNotIn("LocalVariableTable", listing)
