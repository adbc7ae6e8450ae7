package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists the messages, fields, enum values and RPCs of .proto files, one line each, for
 * compatibility checks. The files are parsed by protoc. Additions only add lines, so a missing line
 * means that something that programs or stored files rely on was removed or changed.
 *
 * <pre>
 * bindery.v1.Exchange 1 client: bytes
 * bindery.v1.Exchange 4 subnet_id: optional uint64
 * bindery.v1.Item 2 begin_sync: .bindery.v1.BeginSync of kind
 * bindery.v1.EndReason 2 DECLINED
 * bindery.v1.Feed/Stream: stream .bindery.v1.FeedRequest to stream .bindery.v1.FeedResponse
 * </pre>
 */
final class ProtoSchemaListing {
  private final SortedSet<String> lines = new TreeSet<>();

  private ProtoSchemaListing() {}

  /**
   * Lists all .proto files under a directory.
   *
   * @param scratch the directory for protoc's output
   */
  static SortedSet<String> list(Path directory, Path scratch)
      throws IOException, InterruptedException {
    Path descriptorSet = Files.createTempFile(scratch, "protocol", ".desc");
    List<String> command =
        new ArrayList<>(
            List.of(protoc(), "-I", directory.toString(), "-o", descriptorSet.toString()));
    try (Stream<Path> files = Files.walk(directory)) {
      files
          .filter(file -> file.toString().endsWith(".proto"))
          .forEach(file -> command.add(file.toString()));
    }
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).as("protoc").isZero();
    ProtoSchemaListing listing = new ProtoSchemaListing();
    for (FileDescriptorProto file :
        FileDescriptorSet.parseFrom(Files.readAllBytes(descriptorSet)).getFileList()) {
      String scope = file.getPackage() + ".";
      file.getMessageTypeList().forEach(message -> listing.add(scope, message));
      file.getEnumTypeList().forEach(values -> listing.add(scope, values));
      file.getServiceList()
          .forEach(
              service ->
                  service
                      .getMethodList()
                      .forEach(method -> listing.add(scope + service.getName(), method)));
    }
    return listing.lines;
  }

  /** Returns the protoc that the build has downloaded, or else the one on the PATH. */
  private static String protoc() throws IOException {
    Path downloads = Path.of("../proto/api/target/protobuf-maven-plugin");
    if (!Files.isDirectory(downloads)) {
      return "protoc";
    }
    try (Stream<Path> files = Files.walk(downloads)) {
      return files
          .map(Path::toString)
          .filter(file -> file.matches(".*/protoc-\\p{XDigit}+\\.exe"))
          .findFirst()
          .orElse("protoc");
    }
  }

  private void add(String scope, DescriptorProto message) {
    String name = scope + message.getName();
    lines.add(name);
    for (FieldDescriptorProto field : message.getFieldList()) {
      lines.add(
          "%s %d %s: %s%s%s"
              .formatted(
                  name,
                  field.getNumber(),
                  field.getName(),
                  label(field),
                  type(field),
                  oneofSuffix(message, field)));
    }
    message.getNestedTypeList().forEach(nested -> add(name + ".", nested));
    message.getEnumTypeList().forEach(values -> add(name + ".", values));
  }

  private static String label(FieldDescriptorProto field) {
    if (field.getLabel() == Label.LABEL_REPEATED) {
      return "repeated ";
    }
    return field.getProto3Optional() ? "optional " : "";
  }

  private static String type(FieldDescriptorProto field) {
    return field.hasTypeName()
        ? field.getTypeName()
        : field.getType().name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
  }

  private static String oneofSuffix(DescriptorProto message, FieldDescriptorProto field) {
    return field.hasOneofIndex() && !field.getProto3Optional()
        ? " of " + message.getOneofDecl(field.getOneofIndex()).getName()
        : "";
  }

  private void add(String scope, EnumDescriptorProto values) {
    values
        .getValueList()
        .forEach(
            value ->
                lines.add(
                    scope + values.getName() + " " + value.getNumber() + " " + value.getName()));
  }

  private void add(String service, MethodDescriptorProto method) {
    lines.add(
        "%s/%s: %s%s to %s%s"
            .formatted(
                service,
                method.getName(),
                method.getClientStreaming() ? "stream " : "",
                method.getInputType(),
                method.getServerStreaming() ? "stream " : "",
                method.getOutputType()));
  }
}
