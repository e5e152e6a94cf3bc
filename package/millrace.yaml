# Millrace: edit the two addresses, then check and start it. Each setting: docs/reference/configuration.md
# (in the archive, or in /usr/share/doc/millrace)
#
# Passwords can come from the environment: "mongodb://millrace:${MONGO_PASSWORD}@…"
pipelines:
  - name: shop
    source:
      uri: "mongodb://mongo.example:27017/shop?replicaSet=rs0"
    sink:
      type: postgres
      url: "postgresql://millrace@pg.example:5432/shop"
      schema: shop
    audit: true    # keeps comparing the tables with the source: docs/guides/verify.md
http:
  port: 3000     # the web page and the HTTP API, for this machine only
