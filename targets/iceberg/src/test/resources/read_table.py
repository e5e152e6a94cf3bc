"""Reads one table with PyIceberg and with chdb: SETTINGS_JSON OUTPUT_FILE.

Writes the rows of each reader as [id, n, price, document].
"""
import json
import sys

import chdb
from pyiceberg.catalog import load_catalog

COLUMNS = ("id", "n", "price", "document")
settings = json.loads(sys.argv[1])
table = load_catalog("millrace", **settings).load_table("shop.orders")

location = table.location()
if location.startswith("s3://"):
    source = "icebergS3('{}/{}/', '{}', '{}'".format(
        settings["s3.endpoint"], location[len("s3://"):], settings["s3.access-key-id"], settings["s3.secret-access-key"])
else:
    source = "icebergLocal('{}/'".format(location[len("file://"):])
metadata = table.metadata_location[len(location) + 1:]
query = f"SELECT {', '.join(COLUMNS)} FROM {source}, SETTINGS iceberg_metadata_file_path = '{metadata}')"


def rows(arrow):
    return [[str(row[column]) for column in COLUMNS] for row in arrow.to_pylist()]


with open(sys.argv[2], "w") as output:
    json.dump({"pyiceberg": rows(table.scan().to_arrow()), "chdb": rows(chdb.query(query, "ArrowTable"))}, output)
