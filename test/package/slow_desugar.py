"""tools/Desugar.java: a program gives the same results after it was rewritten, and links nothing for them."""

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

LAMBDAS = """
import java.util.*;
import java.util.function.*;

public class Sample {
  interface Named {
    Supplier<String> CONSTANT = () -> "in an interface";
    static String twice(String text) { return text + text; }
  }
  record Point(int x) { private String hidden() { return "x=" + x; } }
  interface Failing { void run(long wide, String text) throws java.io.IOException; }

  static Runnable nothing() { return () -> {}; }

  /** These lambdas are not rewritten, so they run only on request. */
  static List<Object> kept(String captured) {
    Function<String, Integer> boxes = String::length;
    Consumer<String> discards = String::strip;
    IntFunction<Point> constructs = Point::new;
    Supplier<String> captures = () -> captured;
    discards.accept("");
    return List.of(boxes.apply("ab"), constructs.apply(3).x(), captures.get());
  }

  public static void main(String[] arguments) {
    if (arguments.length > 0) {
      System.out.print(kept(arguments[0]));
      return;
    }
    List<Function<String, String>> all = List.of(String::strip, Named::twice, text -> text + "!");
    for (var each : all) System.out.println(each.andThen(String::toUpperCase).apply(" a "));
    Function<Point, String> ofNestmate = Point::hidden;
    ToIntFunction<List<String>> ofInterface = List::size;
    DoubleBinaryOperator wide = (a, b) -> a - b;
    Supplier<Supplier<String>> nested = () -> () -> "nested";
    System.out.println(List.of(ofNestmate.apply(new Point(1)), ofInterface.applyAsInt(List.of("")),
        wide.applyAsDouble(5, 2), nested.get().get(), Named.CONSTANT.get(), nothing() == nothing()));
    Failing failing = (number, text) -> { throw new java.io.IOException(text + number); };
    try {
      failing.run(1L << 40, "thrown ");
    } catch (java.io.IOException e) {
      System.out.println(e.getMessage());
    }
  }
}
"""


def run(*command):
    return subprocess.run(command, cwd=ROOT, check=True, text=True, stdout=subprocess.PIPE).stdout


class DesugarTest(unittest.TestCase):
    def setUp(self):
        self.tools = (
            Path(run("sh", "-c", '. tools/jdk.sh && use_jdk_25 && echo "$JAVA_HOME"').strip()) / "bin"
        )
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.jar = self.folder / "cli-sample.jar"

    def java(self, *arguments):
        return run(self.tools / "java", "-cp", self.jar, *arguments)

    def results_and_classes(self):
        log = self.folder / "classes.log"
        printed = self.java(f"-Xlog:class+load:file={log}::filecount=0", "Sample")
        return printed, log.read_text(encoding="utf-8")

    def assert_same_results_without(self, source, *classes):
        (self.folder / "Sample.java").write_text(source, encoding="utf-8")
        run(self.tools / "javac", "-g", self.folder / "Sample.java")
        with zipfile.ZipFile(self.jar, "w") as archive:
            for file in self.folder.glob("*.class"):
                archive.write(file, file.name)
        before, loaded_before = self.results_and_classes()
        self.java("-Dstrip=true", "tools/Desugar.java", self.jar)
        after, loaded_after = self.results_and_classes()
        self.assertEqual(before, after)
        for name in classes:
            self.assertIn(name, loaded_before)
            self.assertNotIn(name, loaded_after)

    def test_switches_equals_and_hash_codes_stay_the_same(self):
        self.assert_same_results_without(
            SAMPLE, "java.lang.runtime.SwitchBootstraps", "java.lang.runtime.ObjectMethods"
        )
        self.assertEqual(self.java("Sample", "constants"), "[11, 22, 33]")
        listing = run(self.tools / "javap", "-l", "-c", "-p", "-cp", self.jar, "Sample")
        self.assertIn("LineNumberTable", listing)
        self.assertNotIn("LocalVariableTable", listing)

    def test_lambdas_stay_the_same(self):
        self.assert_same_results_without(LAMBDAS, "Sample$$Lambda", "Sample$Named$$Lambda")
        self.assertEqual(self.java("Sample", "captured"), "[2, 3, captured]")
