apiVersion: v2
name: millrace
description: Replicates MongoDB to PostgreSQL, Iceberg, Kafka, NATS and other targets
version: 1.2.0
appVersion: 1.2.0
