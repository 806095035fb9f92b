import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;

import java.io.IOException;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Rewrites compiled classes: pattern switches and the equals and hashCode of records become plain
 * methods.
 *
 * <p>javac compiles them to invokedynamic, which JDK 25 cannot keep linked in an AOT cache. Each
 * would generate code when it first runs, and dozens first run during a failover. The results are
 * those of {@code SwitchBootstraps.typeSwitch} and {@code ObjectMethods}. The classes and their
 * dependencies must be on the class path, for the stack maps.
 */
@SuppressWarnings("DefaultPackage") // run from its source file
public final class Desugar implements ClassTransform {

  private static final ClassDesc SWITCHES = ClassDesc.of("java.lang.runtime.SwitchBootstraps");
  private static final ClassDesc RECORDS = ClassDesc.of("java.lang.runtime.ObjectMethods");
  private static final ClassDesc OBJECTS = ClassDesc.of("java.util.Objects");
  private static final int FLAGS =
      ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;

  private record Added(String name, MethodTypeDesc type, Consumer<CodeBuilder> body) {}

  private final ClassDesc owner;
  private final boolean isInterface;
  private final List<Added> added = new ArrayList<>();

  private Desugar(ClassModel model) {
    owner = model.thisClass().asSymbol();
    isInterface = (model.flags().flagsMask() & ClassFile.ACC_INTERFACE) != 0;
  }

  /**
   * Maven passes {@code --module NAME CLASSES TARGET}, with two folders. Other arguments are jars,
   * which are rewritten in place. {@code -Dstrip=true} also drops the names of local variables.
   */
  public static void main(String[] arguments) throws IOException {
    if (arguments[0].equals("--module")) {
      Map<String, byte[]> files = readFolder(Path.of(arguments[2]));
      updateFolder(Path.of(arguments[3]), rewriteAll(files, arguments[1].equals("cli")));
      return;
    }
    for (String jar : arguments) {
      rewriteJar(Path.of(jar));
    }
  }

  /** Only the CLI gets {@link LambdaClasses}: the lambdas of the daemon are in its AOT cache. */
  private static Map<String, byte[]> rewriteAll(Map<String, byte[]> files, boolean isCli) {
    boolean strip = Boolean.getBoolean("strip");
    LambdaClasses lambdas = new LambdaClasses();
    Map<String, byte[]> result = new LinkedHashMap<>(files);
    for (Map.Entry<String, byte[]> file : result.entrySet()) {
      if (file.getKey().endsWith(".class")) {
        byte[] bytes =
            rewrite(isCli ? verified(lambdas.rewrite(file.getValue())) : file.getValue());
        file.setValue(strip ? strip(bytes) : bytes);
      }
    }
    lambdas.classFiles().forEach((name, bytes) -> result.put(name, verified(bytes)));
    return result;
  }

  private static Map<String, byte[]> readFolder(Path folder) throws IOException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path file : paths.filter(Files::isRegularFile).sorted().toList()) {
        files.put(folder.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    return files;
  }

  /**
   * A folder that is up to date keeps its times, or Maven would compile all dependent modules
   * again.
   */
  private static void updateFolder(Path folder, Map<String, byte[]> files) throws IOException {
    Map<String, byte[]> old = readFolder(Files.createDirectories(folder));
    if (old.size() == files.size()
        && files.keySet().stream()
            .allMatch(name -> Arrays.equals(old.get(name), files.get(name)))) {
      return;
    }
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = folder.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, file.getValue());
    }
  }

  private static void rewriteJar(Path jar) throws IOException {
    Path fresh = Path.of(jar + ".new");
    try (ZipFile in = new ZipFile(jar.toFile());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(fresh))) {
      List<? extends ZipEntry> entries = Collections.list(in.entries());
      Map<String, byte[]> files = new LinkedHashMap<>();
      for (ZipEntry entry : entries) {
        files.put(entry.getName(), in.getInputStream(entry).readAllBytes());
      }
      for (var file : rewriteAll(files, jar.toFile().getName().startsWith("cli-")).entrySet()) {
        write(out, file.getKey(), entries.getFirst().getTimeLocal(), file.getValue());
      }
    }
    Files.move(fresh, jar, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void write(ZipOutputStream out, String name, LocalDateTime time, byte[] bytes)
      throws IOException {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(time);
    out.putNextEntry(entry);
    out.write(bytes);
  }

  private static byte[] rewrite(byte[] bytes) {
    ClassModel model = ClassFile.of().parse(bytes);
    if (model.constantPool().bootstrapMethodCount() == 0
        || model.methods().stream().noneMatch(Desugar::needsRewriting)) {
      return bytes;
    }
    return verified(ClassFile.of().transformClass(model, new Desugar(model)));
  }

  /** Line numbers stay. The rest would take room in the jar, and again in the AOT cache. */
  private static byte[] strip(byte[] bytes) {
    ClassFile format =
        ClassFile.of(
            ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.ConstantPoolSharingOption.NEW_POOL);
    ClassTransform copy = ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL);
    return verified(format.transformClass(format.parse(bytes), copy));
  }

  private static byte[] verified(byte[] rewritten) {
    List<VerifyError> errors = ClassFile.of().verify(rewritten); // the daemon's JVM does not verify
    if (!errors.isEmpty()) {
      throw errors.getFirst();
    }
    return rewritten;
  }

  private static boolean needsRewriting(MethodModel method) {
    return method.code().stream()
        .flatMap(code -> code.elementStream())
        .anyMatch(Desugar::isReplaced);
  }

  /** Switches with constants among their labels, and toString, stay as they are. */
  private static boolean isReplaced(CodeElement element) {
    if (!(element instanceof InvokeDynamicInstruction call)) {
      return false;
    }
    if (call.bootstrapMethod().owner().equals(RECORDS)) {
      return call.name().equalsString("equals") || call.name().equalsString("hashCode");
    }
    return call.bootstrapMethod().owner().equals(SWITCHES)
        && call.bootstrapMethod().methodName().equals("typeSwitch")
        && !call.typeSymbol().parameterType(0).isPrimitive()
        && call.bootstrapArgs().stream()
            .allMatch(l -> l instanceof ClassDesc type && !type.isPrimitive());
  }

  @Override
  public void accept(ClassBuilder builder, ClassElement element) {
    if (element instanceof MethodModel method && needsRewriting(method)) {
      builder.transformMethod(method, MethodTransform.transformingCode(this::replace));
    } else {
      builder.with(element);
    }
  }

  @Override
  public void atEnd(ClassBuilder builder) {
    added.forEach(
        method -> builder.withMethodBody(method.name(), method.type(), FLAGS, method.body()));
  }

  private void replace(CodeBuilder code, CodeElement element) {
    if (!isReplaced(element)) {
      code.with(element);
      return;
    }
    InvokeDynamicInstruction call = (InvokeDynamicInstruction) element;
    List<ConstantDesc> arguments = call.bootstrapArgs();
    Consumer<CodeBuilder> body =
        switch (call.name().stringValue()) {
          case "equals" -> b -> writeEquals(b, fields(arguments));
          case "hashCode" -> b -> writeHashCode(b, fields(arguments));
          default -> b -> writeSwitch(b, arguments);
        };
    Added method =
        new Added(call.name().stringValue() + "$" + added.size(), call.typeSymbol(), body);
    added.add(method);
    code.invokestatic(owner, method.name(), method.type(), isInterface);
  }

  /** They follow the record's class and the names of its components. */
  private static List<DirectMethodHandleDesc> fields(List<ConstantDesc> arguments) {
    return arguments.stream().skip(2).map(DirectMethodHandleDesc.class::cast).toList();
  }

  /**
   * (target, restart): -1 for null, else the first label from restart on that matches, else their
   * number.
   */
  private static void writeSwitch(CodeBuilder code, List<ConstantDesc> labels) {
    Label notNull = code.newLabel();
    code.aload(0).ifnonnull(notNull).iconst_m1().ireturn().labelBinding(notNull);
    for (int i = 0; i < labels.size(); i++) {
      Label next = code.newLabel();
      code.aload(0).instanceOf((ClassDesc) labels.get(i)).ifeq(next);
      code.iload(1).loadConstant(i).if_icmpgt(next);
      code.loadConstant(i).ireturn().labelBinding(next);
    }
    code.loadConstant(labels.size()).ireturn();
  }

  private void writeEquals(CodeBuilder code, List<DirectMethodHandleDesc> fields) {
    Label other = code.newLabel();
    Label different = code.newLabel();
    code.aload(0).aload(1).if_acmpne(other).iconst_1().ireturn().labelBinding(other);
    code.aload(1).instanceOf(owner).ifeq(different).aload(1).checkcast(owner).astore(2);
    for (DirectMethodHandleDesc field : fields) {
      ClassDesc type = field.invocationType().returnType();
      code.aload(0).getfield(owner, field.methodName(), type);
      code.aload(2).getfield(owner, field.methodName(), type);
      if (type.isPrimitive()) {
        code.invokestatic(wrapper(type), "compare", MethodTypeDesc.of(CD_int, type, type))
            .ifne(different);
      } else {
        code.invokestatic(OBJECTS, "equals", MethodTypeDesc.of(CD_boolean, CD_Object, CD_Object));
        code.ifeq(different);
      }
    }
    code.iconst_1().ireturn().labelBinding(different).iconst_0().ireturn();
  }

  private void writeHashCode(CodeBuilder code, List<DirectMethodHandleDesc> fields) {
    code.iconst_0();
    for (DirectMethodHandleDesc field : fields) {
      ClassDesc type = field.invocationType().returnType();
      code.bipush(31).imul().aload(0).getfield(owner, field.methodName(), type);
      if (type.isPrimitive()) {
        code.invokestatic(wrapper(type), "hashCode", MethodTypeDesc.of(CD_int, type));
      } else {
        code.invokestatic(OBJECTS, "hashCode", MethodTypeDesc.of(CD_int, CD_Object));
      }
      code.iadd();
    }
    code.ireturn();
  }

  private static ClassDesc wrapper(ClassDesc primitive) {
    String name =
        switch (TypeKind.from(primitive)) {
          case BOOLEAN -> "Boolean";
          case BYTE -> "Byte";
          case CHAR -> "Character";
          case SHORT -> "Short";
          case INT -> "Integer";
          case LONG -> "Long";
          case FLOAT -> "Float";
          case DOUBLE -> "Double";
          case REFERENCE, VOID -> throw new IllegalArgumentException(primitive + " has no wrapper");
        };
    return ClassDesc.of("java.lang", name);
  }
}
