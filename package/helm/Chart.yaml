apiVersion: v2
name: millrace
description: Replicates MongoDB to PostgreSQL, Iceberg, Kafka, NATS and other targets
version: 1.3.0
appVersion: 1.3.0
