package adapter;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import kafka.server.QuorumTestHarness;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.implementation.MethodDelegation;
import net.bytebuddy.implementation.bind.annotation.Origin;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.SimpleRemapper;
import org.junit.jupiter.params.provider.Arguments;

/**
 * Links the producer and consumer tests of an earlier release to the current harness. Later releases have moved these
 * tests to a module that Apache does not publish.
 */
public final class OlderTests {
  private static final Map<String, String> MOVED_CLASSES = Map.of(
      "kafka/security/minikdc/MiniKdc", "org/apache/kafka/security/minikdc/MiniKdc",
      "org/apache/kafka/common/record/CompressionType", "org/apache/kafka/common/record/internal/CompressionType");

  /** Copies the classes of kafka.api that the current release lacks. */
  static void install(File jar, File output) throws IOException {
    try (var zip = new ZipFile(jar)) {
      for (var entry : zip.stream().toList()) {
        var name = entry.getName();
        if (!name.matches("(integration/)?kafka/api/.*\\.class")) continue;
        if (ClassLoader.getSystemResource(name) != null) continue;
        var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        var remapper = new ClassRemapper(writer, new SimpleRemapper(MOVED_CLASSES)) {
          @Override
          protected MethodVisitor createMethodRemapper(MethodVisitor next) {
            return super.createMethodRemapper(new ChangedHelpers(next));
          }

          /** The current version of an outer class may no longer declare its older nested classes. */
          @Override
          public void visitInnerClass(String inner, String outer, String simpleName, int access) {}
        };
        new ClassReader(zip.getInputStream(entry)).accept(remapper, 0);
        var file = output.toPath().resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, writer.toByteArray());
      }
    }
    var harness = new ByteBuddy().redefine(QuorumTestHarness.class);
    for (var protocols : List.of("All", "ClassicGroupProtocolOnly", "ConsumerGroupProtocolOnly")) {
      var name = "getTestQuorumAndGroupProtocolParameters" + protocols;
      harness = harness
          .defineMethod(name, Stream.class, Modifier.PUBLIC | Modifier.STATIC)
          .intercept(MethodDelegation.to(OlderTests.class));
    }
    harness.make().saveIn(output);
  }

  /** Adapts the calls to helpers whose signatures have changed. */
  private static final class ChangedHelpers extends MethodVisitor {
    ChangedHelpers(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
      var current = descriptor;
      if (Set.of("createTopic", "createTopic$default$4", "createTopicWithAdmin").contains(name)) {
        // Topic configs are now a Map.
        current = descriptor.replaceFirst("java/util/Properties", "java/util/Map");
      } else if (owner.equals("kafka/utils/TestUtils$") && name.equals("createProducer")) {
        // There is one more optional parameter.
        super.visitFieldInsn(Opcodes.GETSTATIC, "scala/None$", "MODULE$", "Lscala/None$;");
        current = descriptor.replace(")", "Lscala/Option;)");
      }
      super.visitMethodInsn(opcode, owner, name, current, isInterface);
    }
  }

  /** The older tests take the kind of quorum before the group protocol. */
  public static Stream<Arguments> parameters(@Origin Method source) {
    var name = source.getName().toLowerCase(Locale.ROOT);
    return Stream.of("classic", "consumer")
        .filter(protocol -> name.endsWith("all") || name.contains(protocol))
        .map(protocol -> Arguments.of("kraft", protocol));
  }
}
