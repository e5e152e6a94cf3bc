"""Lets Spark compact one table twice and expire its snapshots: CATALOG_PROPERTIES_JSON JARS_FOLDER."""
import json
import sys

from pyspark.sql import SparkSession

settings = {
    "spark.driver.extraClassPath": sys.argv[2] + "/*",
    "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1",
    "spark.driver.host": "127.0.0.1",
    "spark.driver.bindAddress": "127.0.0.1",
    "spark.ui.enabled": "false",
    "spark.sql.shuffle.partitions": "1",
    "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
    "spark.sql.catalog.millrace": "org.apache.iceberg.spark.SparkCatalog",
    "spark.sql.catalog.millrace.cache-enabled": "false",
}
settings.update({"spark.sql.catalog.millrace." + key: value for key, value in json.loads(sys.argv[1]).items()})
spark = SparkSession.builder.master("local[1]").config(map=settings).getOrCreate()

for _ in range(2):
    # A delete during a compaction makes it fail, so the test updates rows here, and only inserts meanwhile.
    print("next", flush=True)
    input()
    result = spark.sql("CALL millrace.system.rewrite_data_files(table => 'shop.orders', options => map('rewrite-all', 'true'))")
    assert result.first().rewritten_data_files_count > 0
spark.sql("CALL millrace.system.expire_snapshots(table => 'shop.orders', older_than => TIMESTAMP '2999-01-01', retain_last => 10)")
