# minichain with Python, to mark assignments (docs/assignments.md). Add what other languages need.
ARG IMAGE=minichain
FROM ${IMAGE}
USER root
RUN apt-get update && apt-get install -y --no-install-recommends python3 && rm -rf /var/lib/apt/lists/*
USER 1000:1000
HEALTHCHECK NONE
