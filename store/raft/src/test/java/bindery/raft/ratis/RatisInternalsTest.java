package bindery.raft.ratis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RatisInternalsTest {
  @Test
  void checkAll_packagedRatis_passes() {
    assertThatCode(RatisInternals::checkAll).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "org.apache.ratis.grpc.server.GrpcServerProtocolClient, hbChannel",
    "org.apache.ratis.server.raftlog.segmented.LogSegment, containsIndex"
  })
  void checkAll_renamedMember_namesIt(String className, String member) {
    assertThatIllegalStateException()
        .isThrownBy(() -> RatisInternals.checkAll(new RenamingLoader(className, member)))
        .withMessageContaining(
            "private member of Ratis: " + className + "." + member + " (expected");
  }

  /** Loads one class with the last letter of a member's name changed. */
  private static final class RenamingLoader extends ClassLoader {
    private final String className;
    private final String member;

    RenamingLoader(String className, String member) {
      super(RatisInternals.class.getClassLoader());
      this.className = className;
      this.member = member;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith("org.apache.ratis.grpc.server.")
          && !name.startsWith("org.apache.ratis.server.raftlog.segmented.")) {
        return super.loadClass(name, resolve);
      }
      // The whole package is loaded again, because its classes use each other's private members.
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      try (InputStream input = getResourceAsStream(name.replace('.', '/') + ".class")) {
        String code = new String(input.readAllBytes(), ISO_8859_1);
        if (name.equals(className)) {
          code = code.replace(member, member.substring(0, member.length() - 1) + "X");
        }
        return defineClass(name, code.getBytes(ISO_8859_1), 0, code.length());
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
