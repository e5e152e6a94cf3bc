apiVersion: v2
name: millrace
description: Replicates MongoDB to PostgreSQL, Iceberg, Kafka, NATS and other targets
version: 3.0.0-SNAPSHOT
appVersion: 3.0.0-SNAPSHOT
