# minichain with Python, Java and bubblewrap, for marking assignments (docs/assignments.md).
# Add packages for other languages as needed.
ARG IMAGE=minichain
FROM ${IMAGE}
USER root
# Java's package fails without the folder for manual pages, which a slim image lacks.
RUN mkdir -p /usr/share/man/man1 \
  && apt-get update \
  && apt-get install -y --no-install-recommends bubblewrap default-jdk-headless python3 \
  && rm -rf /var/lib/apt/lists/*
USER 1000:1000
HEALTHCHECK NONE
