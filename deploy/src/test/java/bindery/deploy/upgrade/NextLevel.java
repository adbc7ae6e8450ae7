package bindery.deploy.upgrade;

import bindery.deploy.testbed.PackageInstaller;
import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Builds a simulated future release that supports one more cluster level, for upgrade tests. At
 * that level a row stores a lease's IAID as a varint instead of four bytes.
 *
 * <p>The release is built by patching the store's sources, so the test exercises the real procedure
 * for adding a level.
 */
final class NextLevel {
  /** A text replacement in one source file of the store. */
  private record Edit(String file, String before, String after) {}

  private static final List<Edit> EDITS =
      List.of(
          new Edit("Schema.java", "int LEVEL_SUPPORTED = ", "int LEVEL_SUPPORTED = 1 + "),
          new Edit("Schema.java", "int ROW_FORMAT_NEWEST = 1;", "int ROW_FORMAT_NEWEST = 2;"),
          new Edit(
              "Schema.java",
              "return ROW_FORMAT_NEWEST;",
              "return level < LEVEL_SUPPORTED ? 1 : 2;"),
          new Edit("BindingCodec.java", "void writeLease(", "void writeLease(int format, "),
          new Edit("BindingCodec.java", "      writeLease(", "      writeLease(format, "),
          new Edit(
              "BindingCodec.java",
              ".u32(lease.iaid())",
              """
              ;
              (format < 2 ? out.u32(lease.iaid()) : out.varint(Integer.toUnsignedLong(lease.iaid())))
              """),
          new Edit(
              "BindingCodec.java",
              "int iaid = in.i32();",
              "int iaid = row[0] < 2 ? in.i32() : (int) in.varint();"));

  private NextLevel() {}

  /** Builds a copy of the packaged program in {@code directory} that supports the next level. */
  static PackagedProgram build(Path directory) throws IOException, InterruptedException {
    PackagedProgram program =
        PackagedProgram.unpack(directory, "bindery-next", PackageInstaller.builtTar());
    Path sources = Files.createDirectories(directory.resolve("next-sources"));
    copy(Path.of(System.getProperty("bindery.store.sources")), sources);
    for (Edit edit : EDITS) {
      apply(edit, sources.resolve("bindery/store/row").resolve(edit.file()));
    }
    Path classes = Files.createDirectories(directory.resolve("next-classes"));
    compile(sources, program.lib(), classes);
    replaceClasses(classes, findJar(program.lib(), "bindery-rocksdb-"));
    PackageInstaller.archiveClasses(program.home());
    return program;
  }

  private static void apply(Edit edit, Path file) throws IOException {
    String text = Files.readString(file);
    int index = text.indexOf(edit.before());
    if (index < 0 || text.indexOf(edit.before(), index + 1) >= 0) {
      throw new IllegalStateException(
          file
              + " must contain this text exactly once (update the edits to match the store): "
              + edit.before());
    }
    Files.writeString(file, text.replace(edit.before(), edit.after()));
  }

  private static void compile(Path sources, Path lib, Path classes) throws IOException {
    List<Path> classpath = new ArrayList<>(files(lib, ".jar"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter diagnostics = new StringWriter();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      boolean isCompiled =
          compiler
              .getTask(
                  diagnostics,
                  manager,
                  null,
                  List.of(
                      "-proc:none",
                      "-nowarn",
                      "--release",
                      "17",
                      "-d",
                      classes.toString(),
                      "-classpath",
                      String.join(
                          System.getProperty("path.separator"),
                          classpath.stream().map(Path::toString).toList())),
                  null,
                  manager.getJavaFileObjectsFromPaths(files(sources, ".java")))
              .call();
      if (!isCompiled) {
        throw new IllegalStateException("the next level does not compile: " + diagnostics);
      }
    }
  }

  private static void replaceClasses(Path classes, Path jar) throws IOException {
    try (FileSystem archive = FileSystems.newFileSystem(jar)) {
      copy(classes, archive.getPath("/"));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    for (Path file : files(from, "")) {
      Path target = to.resolve(from.relativize(file).toString());
      Files.createDirectories(target.getParent());
      Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private static List<Path> files(Path directory, String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .filter(file -> file.toString().endsWith(suffix))
          .toList();
    }
  }

  private static Path findJar(Path lib, String prefix) throws IOException {
    return files(lib, ".jar").stream()
        .filter(file -> file.getFileName().toString().startsWith(prefix))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no " + prefix + "*.jar in " + lib));
  }
}
