"""Runs statements on the table shop.orders of a local lake: ENGINE WAREHOUSE STATEMENTS OUTPUT_FILE SPARK_JARS_FOLDER.

Writes a line for each row of their results.
"""
import sys

engine, warehouse, statements, output, jars = sys.argv[1:]


def load_table():
    from pyiceberg.catalog import load_catalog

    return load_catalog("millrace", uri=f"sqlite:///{warehouse}/catalog.db").load_table("shop.orders")


def duckdb():
    # DuckDB downloads its Iceberg extension from its own site, so PyIceberg reads the rows for it.
    connection = load_table().scan().to_duckdb("orders")
    return lambda sql: connection.sql(sql).fetchall()


def clickhouse():
    import chdb

    table = load_table()
    folder = table.location().removeprefix("file://")
    metadata = table.metadata_location[len(table.location()) + 1:]
    orders = f"WITH orders AS (SELECT * FROM icebergLocal('{folder}/', SETTINGS iceberg_metadata_file_path = '{metadata}')) "
    return lambda sql: [row.values() for row in chdb.query(orders + sql, "ArrowTable").to_pylist()]


def spark():
    from spark_session import open_session

    session = open_session({"type": "jdbc", "uri": f"jdbc:sqlite:{warehouse}/catalog.db", "warehouse": warehouse}, jars)
    session.sql("USE millrace.shop")
    return lambda sql: session.sql(sql).collect()


run = {"DuckDB": duckdb, "ClickHouse": clickhouse, "Spark": spark}[engine]()
with open(output, "w") as lines:
    for statement in filter(str.strip, statements.split(";")):
        for row in run(statement):
            print(*(value if isinstance(value, str) else f"{float(value):g}" for value in row), file=lines)
