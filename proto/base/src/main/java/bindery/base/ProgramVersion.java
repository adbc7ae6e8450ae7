package bindery.base;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Reads the program's version from the Maven metadata in its jar. */
public final class ProgramVersion {
  private static final String METADATA = "/META-INF/maven/bindery/bindery-model/pom.properties";

  private ProgramVersion() {}

  /** Returns the version, or {@code unpackaged} if the program does not run from its jars. */
  public static String get() {
    try (InputStream in = ProgramVersion.class.getResourceAsStream(METADATA)) {
      Properties properties = new Properties();
      if (in != null) {
        properties.load(in);
      }
      return properties.getProperty("version", "unpackaged");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
