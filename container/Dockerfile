# Runs skerry with real Postgres and Redis on any computer. From the folder of your project:
#
#   docker build -t skerry node_modules/skerry/container
#   docker run --rm -it -v "${PWD}:/work" skerry
ARG NODE_VERSION=26
FROM node:${NODE_VERSION}-bookworm-slim

# skerry compiles a small C library for the servers. g++, make and Python build the native addons of a project.
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
    postgresql redis-server gcc libc6-dev g++ make python3 git ca-certificates \
  && rm -rf /var/lib/apt/lists/*
# pnpm switches to the version that a project asks for. --force replaces the Yarn that some Node images have.
RUN npm install --global --force pnpm@10 yarn@1

COPY entrypoint.sh /usr/local/bin/skerry-container
# A checkout on Windows may have changed the script's line endings.
RUN sed -i 's/\r$//' /usr/local/bin/skerry-container \
  && chmod 755 /usr/local/bin/skerry-container \
  && mkdir -p -m 1777 /work/node_modules

# Scenarios use the real servers here, even if they say "engine: embedded".
ENV SKERRY_ENGINE=installed
ENV npm_config_update_notifier=false
# This volume hides the host's packages, which may be for another platform.
VOLUME /work/node_modules
WORKDIR /work
ENTRYPOINT ["skerry-container"]
CMD ["skerry", "run"]
