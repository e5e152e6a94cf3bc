apiVersion: v2
name: millrace
description: Replicates MongoDB to PostgreSQL, Iceberg, Kafka, NATS and other targets
version: 2.0.0
appVersion: 2.0.0
