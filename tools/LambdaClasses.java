import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.classfile.ClassFile.ACC_STATIC;
import static java.lang.classfile.ClassFile.ACC_SYNTHETIC;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the lambdas of one jar that capture nothing by one class for each package and interface.
 *
 * <p>The JVM takes about a millisecond to generate the class of a lambda that is in no AOT cache.
 * The definitions of the commands have over a hundred, and the package has no cache of the CLI.
 */
@SuppressWarnings("DefaultPackage") // run from its source file
final class LambdaClasses {

  private static final ClassDesc FACTORY = ClassDesc.of("java.lang.invoke.LambdaMetafactory");
  private static final MethodTypeDesc CONSTRUCTOR = MethodTypeDesc.of(CD_void, CD_int);
  private static final Map<DirectMethodHandleDesc.Kind, Opcode> CALLS =
      Map.of(
          DirectMethodHandleDesc.Kind.STATIC, Opcode.INVOKESTATIC,
          DirectMethodHandleDesc.Kind.INTERFACE_STATIC, Opcode.INVOKESTATIC,
          DirectMethodHandleDesc.Kind.VIRTUAL, Opcode.INVOKEVIRTUAL,
          DirectMethodHandleDesc.Kind.INTERFACE_VIRTUAL, Opcode.INVOKEINTERFACE);

  /** The lambdas with one key share a class. */
  private record Key(String inPackage, ClassDesc implemented, String method, MethodTypeDesc type) {}

  /** A static method of the lambda's owner, which alone may call its private body. */
  private record Bridge(ClassModel owner, String name, InvokeDynamicInstruction lambda) {}

  private record Generated(ClassDesc name, Key key, List<Bridge> bridges) {}

  private final Map<Key, Generated> generated = new LinkedHashMap<>();

  /** Returns the class with its lambdas replaced. It needs {@link #classFiles} to run. */
  byte[] rewrite(byte[] bytes) {
    ClassModel owner = ClassFile.of().parse(bytes);
    if (owner.constantPool().bootstrapMethodCount() == 0) {
      return bytes;
    }
    List<Bridge> bridges = new ArrayList<>();
    CodeTransform replace =
        (code, element) -> {
          if (element instanceof InvokeDynamicInstruction call && isReplaced(call)) {
            bridges.add(new Bridge(owner, "lambda$bridge$" + bridges.size(), call));
            loadInstance(code, bridges.getLast());
          } else {
            code.with(element);
          }
        };
    return ClassFile.of()
        .transformClass(
            owner,
            ClassTransform.transformingMethodBodies(replace)
                .andThen(ClassTransform.endHandler(b -> bridges.forEach(m -> addBridge(b, m)))));
  }

  /** The classes that all rewritten ones need, by their path in the jar. */
  Map<String, byte[]> classFiles() {
    Map<String, byte[]> files = new LinkedHashMap<>();
    for (Generated each : generated.values()) {
      String descriptor = each.name().descriptorString();
      files.put(
          descriptor.substring(1, descriptor.length() - 1) + ".class",
          ClassFile.of().build(each.name(), builder -> writeClass(builder, each)));
    }
    return files;
  }

  /** Constructors stay, and so does whatever needs boxing or another conversion than a cast. */
  private static boolean isReplaced(InvokeDynamicInstruction call) {
    return call.bootstrapMethod().owner().equals(FACTORY)
        && call.bootstrapMethod().methodName().equals("metafactory")
        && call.typeSymbol().parameterCount() == 0
        && CALLS.containsKey(body(call).kind())
        && kinds(erasedType(call)).equals(kinds(body(call).invocationType()));
  }

  private static List<TypeKind> kinds(MethodTypeDesc type) {
    return Stream.concat(type.parameterList().stream(), Stream.of(type.returnType()))
        .map(TypeKind::from)
        .toList();
  }

  private static MethodTypeDesc erasedType(InvokeDynamicInstruction lambda) {
    return (MethodTypeDesc) lambda.bootstrapArgs().get(0);
  }

  private static DirectMethodHandleDesc body(InvokeDynamicInstruction lambda) {
    return (DirectMethodHandleDesc) lambda.bootstrapArgs().get(1);
  }

  /** As with the JVM's own lambdas, one place in the code always gives the same object. */
  private void loadInstance(CodeBuilder code, Bridge bridge) {
    InvokeDynamicInstruction lambda = bridge.lambda();
    Key key =
        new Key(
            bridge.owner().thisClass().asSymbol().packageName(),
            lambda.typeSymbol().returnType(),
            lambda.name().stringValue(),
            erasedType(lambda));
    ClassDesc next = ClassDesc.of(key.inPackage(), "Lambdas$" + generated.size());
    Generated target =
        generated.computeIfAbsent(key, k -> new Generated(next, k, new ArrayList<>()));
    code.getstatic(target.name(), "INSTANCES", key.implemented().arrayType());
    code.loadConstant(target.bridges().size()).aaload();
    target.bridges().add(bridge);
  }

  private static void addBridge(ClassBuilder builder, Bridge bridge) {
    MethodTypeDesc type = erasedType(bridge.lambda());
    DirectMethodHandleDesc body = body(bridge.lambda());
    builder.withMethodBody(
        bridge.name(),
        type,
        ACC_PUBLIC | ACC_STATIC | ACC_SYNTHETIC,
        code -> {
          for (int i = 0; i < type.parameterCount(); i++) {
            code.loadLocal(TypeKind.from(type.parameterType(i)), code.parameterSlot(i));
            cast(code, body.invocationType().parameterType(i));
          }
          code.invoke(
              CALLS.get(body.kind()),
              body.owner(),
              body.methodName(),
              MethodTypeDesc.ofDescriptor(body.lookupDescriptor()),
              body.isOwnerInterface());
          cast(code, type.returnType());
          code.return_(TypeKind.from(type.returnType()));
        });
  }

  private static void cast(CodeBuilder code, ClassDesc type) {
    if (!type.isPrimitive() && !type.equals(CD_Object)) {
      code.checkcast(type);
    }
  }

  private static void writeClass(ClassBuilder builder, Generated of) {
    Key key = of.key();
    builder
        .withFlags(ACC_FINAL | ACC_SYNTHETIC)
        .withInterfaceSymbols(key.implemented())
        .withField("INSTANCES", key.implemented().arrayType(), ACC_STATIC | ACC_FINAL)
        .withField("index", CD_int, ACC_PRIVATE | ACC_FINAL)
        .withMethodBody(CLASS_INIT_NAME, MTD_void, ACC_STATIC, code -> writeInstances(code, of))
        .withMethodBody(INIT_NAME, CONSTRUCTOR, ACC_PRIVATE, code -> writeConstructor(code, of))
        .withMethodBody(key.method(), key.type(), ACC_PUBLIC, code -> writeDispatch(code, of));
  }

  private static void writeInstances(CodeBuilder code, Generated of) {
    code.loadConstant(of.bridges().size()).anewarray(of.key().implemented());
    for (int i = 0; i < of.bridges().size(); i++) {
      code.dup().loadConstant(i).new_(of.name()).dup().loadConstant(i);
      code.invokespecial(of.name(), INIT_NAME, CONSTRUCTOR).aastore();
    }
    code.putstatic(of.name(), "INSTANCES", of.key().implemented().arrayType()).return_();
  }

  private static void writeConstructor(CodeBuilder code, Generated of) {
    code.aload(0).invokespecial(CD_Object, INIT_NAME, MTD_void);
    code.aload(0).iload(1).putfield(of.name(), "index", CD_int).return_();
  }

  private static void writeDispatch(CodeBuilder code, Generated of) {
    MethodTypeDesc type = of.key().type();
    for (int i = 0; i < type.parameterCount(); i++) {
      code.loadLocal(TypeKind.from(type.parameterType(i)), code.parameterSlot(i));
    }
    List<SwitchCase> cases =
        IntStream.range(0, of.bridges().size())
            .mapToObj(i -> SwitchCase.of(i, code.newLabel()))
            .toList();
    code.aload(0).getfield(of.name(), "index", CD_int).tableswitch(cases.getLast().target(), cases);
    for (SwitchCase each : cases) {
      Bridge bridge = of.bridges().get(each.caseValue());
      boolean inInterface = bridge.owner().flags().has(AccessFlag.INTERFACE);
      code.labelBinding(each.target());
      code.invokestatic(bridge.owner().thisClass().asSymbol(), bridge.name(), type, inInterface);
      code.return_(TypeKind.from(type.returnType()));
    }
  }
}
