# From a clone:                         docker build -f package/Dockerfile -t millrace .
# From the archive of package/build:    docker build -f package/Dockerfile -t millrace package/target
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /source
COPY . .
RUN if [ -f pom.xml ]; then package/build --packages && cd package/target; fi \
 && mkdir /millrace \
 && tar -C /millrace --strip-components=1 --no-same-owner -xzf millrace-*-linux-*.tar.gz

FROM debian:stable-slim
COPY --from=build /millrace /opt/millrace
RUN groupadd --system --gid 999 millrace \
 && useradd --system --uid 999 --gid 999 --create-home --home-dir /var/lib/millrace millrace \
 && chmod 1777 /var/lib/millrace \
 && ln -s /opt/millrace/millrace /usr/local/bin/millrace
# Kubernetes can check runAsNonRoot only for a number.
USER 999:999
# The platform may choose another user, so every user can write to this home.
ENV HOME=/var/lib/millrace
WORKDIR /var/lib/millrace
VOLUME /var/lib/millrace
EXPOSE 3000
ENTRYPOINT ["/opt/millrace/millrace"]
CMD ["run", "/etc/millrace/millrace.yaml"]
# The release workflow gives these. GitHub's registry links the image to the repository that the source names.
ARG SOURCE
ARG VERSION
ARG REVISION
LABEL org.opencontainers.image.title="Millrace" \
      org.opencontainers.image.description="Replicates MongoDB to PostgreSQL, Iceberg, Kafka, NATS and other targets" \
      org.opencontainers.image.source="$SOURCE" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"
