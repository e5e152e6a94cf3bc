"""Lets Spark compact one table twice and expire its snapshots: CATALOG_PROPERTIES_JSON JARS_FOLDER."""
import json
import sys

from spark_session import open_session

spark = open_session(json.loads(sys.argv[1]), sys.argv[2])

for _ in range(2):
    # A delete during a compaction makes it fail, so the test updates rows here, and only inserts meanwhile.
    print("next", flush=True)
    input()
    result = spark.sql("CALL millrace.system.rewrite_data_files(table => 'shop.orders', options => map('rewrite-all', 'true'))")
    assert result.first().rewritten_data_files_count > 0
spark.sql("CALL millrace.system.expire_snapshots(table => 'shop.orders', older_than => TIMESTAMP '2999-01-01', retain_last => 10)")
