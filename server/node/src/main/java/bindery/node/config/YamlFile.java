package bindery.node.config;

import bindery.base.InputFiles;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.reader.UnicodeReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Reads a YAML file or pipe with one document into a tree of values. Aliases and merge keys are
 * resolved. The size limit also applies to the result, because a few nested aliases can stand for
 * gigabytes.
 */
public final class YamlFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final int DEPTH_MAX = 50;
  // Of lists and mappings. Ansible writes one for each requestor that shares a list, and a file has
  // room for about 11,000 requestors.
  private static final int ALIASES_MAX = 20_000;

  private static final YAMLMapper MAPPER = new YAMLMapper();
  private static final Set<Tag> TYPED_SCALARS = Set.of(Tag.INT, Tag.FLOAT, Tag.BOOL);

  /** Refuses a mapping that contains itself, because the library would merge it forever. */
  private static final class AcyclicComposer extends Composer {
    AcyclicComposer(StreamReader text, LoaderOptions options) {
      super(new ParserImpl(text, options), new Resolver(), options);
    }

    @Override
    protected void composeMappingChildren(List<NodeTuple> children, MappingNode node) {
      super.composeMappingChildren(children, node);
      if (node.isTwoStepsConstruction()) {
        throw new YAMLException(
            "an alias is inside its own anchor from " + position(node.getStartMark()));
      }
    }
  }

  private final Path file;
  private JsonNode root = NullNode.getInstance();
  private long resolvedSize;

  private YamlFile(Path file) {
    this.file = file;
  }

  /**
   * Reads UTF-8, or UTF-16 with a byte order mark.
   *
   * @throws ConfigException with one problem, which names the file and, if possible, the line
   */
  public static YamlFile read(Path file) throws ConfigException {
    YamlFile yaml = new YamlFile(file);
    try {
      yaml.parse(InputFiles.read(file, BYTES_MAX));
      return yaml;
    } catch (InputFiles.TooLargeException e) {
      throw yaml.error(": " + e.getReason() + " (expected a YAML configuration file)");
    } catch (IOException e) {
      throw yaml.readError(e);
    } catch (MarkedYAMLException e) {
      throw yaml.syntaxError(e);
    } catch (YAMLException e) {
      throw e.getCause() instanceof IOException cause
          ? yaml.readError(cause)
          : yaml.error(": " + firstLine(String.valueOf(e.getMessage())) + " (expected YAML)");
    }
  }

  /** Returns the document. An empty file, and a key without a value, give a {@link NullNode}. */
  public JsonNode root() {
    return root;
  }

  private void parse(byte[] content) throws ConfigException {
    LoaderOptions options = new LoaderOptions();
    options.setMergeOnCompose(true);
    options.setMaxAliasesForCollections(ALIASES_MAX);
    options.setNestingDepthLimit(DEPTH_MAX);
    options.setTagInspector(tag -> true); // no object is constructed from a tag
    StreamReader text = new StreamReader(new UnicodeReader(new ByteArrayInputStream(content)));
    Composer documents = new AcyclicComposer(text, options);
    if (documents.checkNode()) {
      root = convert(documents.getNode(), 0);
    }
    if (documents.checkNode()) {
      Node next = documents.getNode();
      throw error(
          ", line "
              + (next.getStartMark().getLine() + 1)
              + ": a second YAML document starts here (expected only one); remove the --- line"
              + " above it");
    }
  }

  private JsonNode convert(Node node, int depth) throws ConfigException {
    if (depth > DEPTH_MAX) {
      throw error(
          node.getStartMark(),
          "more than %d levels of nesting (expected no alias inside its own anchor)"
              .formatted(DEPTH_MAX));
    }
    count(node);
    if (node instanceof SequenceNode sequence) {
      ArrayNode array = MAPPER.createArrayNode();
      for (Node item : sequence.getValue()) {
        array.add(convert(item, depth + 1));
      }
      return array;
    }
    if (node instanceof MappingNode mapping) {
      ObjectNode object = MAPPER.createObjectNode();
      for (NodeTuple entry : mapping.getValue()) {
        if (!(entry.getKeyNode() instanceof ScalarNode key)) {
          throw error(
              entry.getKeyNode().getStartMark(), "a list or mapping as a key (expected a name)");
        }
        count(key);
        String name = key.getValue();
        if (object.has(name)) {
          throw error(key.getEndMark(), "Duplicate field '" + name + "' (expected YAML)");
        }
        object.set(name, convert(entry.getValueNode(), depth + 1));
      }
      return object;
    }
    return convertScalar((ScalarNode) node);
  }

  private JsonNode convertScalar(ScalarNode scalar) throws ConfigException {
    if (scalar.getTag().equals(Tag.NULL)) {
      return NullNode.getInstance();
    }
    if (!TYPED_SCALARS.contains(scalar.getTag())) {
      return TextNode.valueOf(scalar.getValue());
    }
    // SnakeYAML's own conversion would read 20:10 as a number in base 60.
    try {
      return MAPPER.readTree(scalar.getValue());
    } catch (JsonProcessingException e) {
      throw error(scalar.getEndMark(), firstLine(e.getOriginalMessage()) + " (expected YAML)");
    }
  }

  private void count(Node node) throws ConfigException {
    resolvedSize += 1 + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0);
    if (resolvedSize > BYTES_MAX) {
      throw error(
          ": the file with the values of its aliases is larger than "
              + InputFiles.formatLimit(BYTES_MAX)
              + " (expected fewer or smaller aliases)");
    }
  }

  private ConfigException syntaxError(MarkedYAMLException e) {
    String problem = String.valueOf(e.getProblem());
    if (problem.contains("(TAB)")) {
      return error(
          e.getProblemMark(), "tab character found (expected YAML, which is indented with spaces)");
    }
    String context =
        e.getContext() == null || e.getContextMark() == null
            ? ""
            : ", " + e.getContext() + " from " + position(e.getContextMark());
    return error(e.getProblemMark(), firstLine(problem) + context + " (expected YAML)");
  }

  private ConfigException readError(IOException e) {
    return error(
        ": cannot read the file: "
            + (Files.isDirectory(file) ? "it " : "")
            + InputFiles.describe(e));
  }

  private ConfigException error(Mark mark, String problem) {
    return error(", " + position(mark) + ": " + problem);
  }

  private ConfigException error(String afterFileName) {
    return new ConfigException(List.of(file + afterFileName));
  }

  private static String position(Mark mark) {
    return "line " + (mark.getLine() + 1) + " column " + (mark.getColumn() + 1);
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
