"""Starts a local Spark that knows Millrace's catalog."""
from pyspark.sql import SparkSession


def open_session(catalog_properties, jars_folder):
    settings = {
        "spark.driver.extraClassPath": jars_folder + "/*",
        "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1",
        "spark.driver.host": "127.0.0.1",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.ui.enabled": "false",
        "spark.sql.shuffle.partitions": "1",
        "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
        "spark.sql.catalog.millrace": "org.apache.iceberg.spark.SparkCatalog",
        "spark.sql.catalog.millrace.cache-enabled": "false",
    }
    settings.update({"spark.sql.catalog.millrace." + key: value for key, value in catalog_properties.items()})
    return SparkSession.builder.master("local[1]").config(map=settings).getOrCreate()
