package dev.millrace.targets.iceberg.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.List;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.JsonUtil;
import org.jspecify.annotations.Nullable;

/** Describes an uncommitted data file as JSON, in the form of Iceberg's REST protocol. */
public final class DataFileJson {
  private DataFileJson() {}

  public static String write(DataFile file, Table table) {
    return ContentFileParser.toJson(file, table.specs().get(file.specId()));
  }

  public static DataFile read(String json, Table table) {
    return JsonUtil.parse(
        json,
        file -> {
          restoreDoubles(file, table.specs().get(file.path("spec-id").asInt()));
          return (DataFile) ContentFileParser.fromJson(file, table.specs());
        });
  }

  /** The library writes a partition of NaN or an infinity as text, and then refuses that text. */
  private static void restoreDoubles(JsonNode file, @Nullable PartitionSpec spec) {
    if (spec != null && file.get("partition") instanceof ArrayNode values) {
      List<Types.NestedField> fields = spec.partitionType().fields();
      for (int i = 0; i < fields.size(); i++) {
        if (fields.get(i).type().typeId() == Type.TypeID.DOUBLE && values.path(i).isTextual()) {
          values.set(i, Double.parseDouble(values.get(i).textValue()));
        }
      }
    }
  }
}
