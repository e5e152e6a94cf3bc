apiVersion: v2
name: millrace
description: Replicates MongoDB to PostgreSQL, Iceberg, Kafka, NATS and other targets
version: 1.0.0
appVersion: 1.0.0
