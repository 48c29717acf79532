# Runs skerry with real Postgres and Redis on any computer. From the folder of your project:
#
#   docker build -t skerry node_modules/skerry/container
#   docker run --rm -it -v "${PWD}:/work" skerry
#
# skerry compiles a small C library for the servers. g++, make and Python build the native addons of a project.
FROM gcc:16-trixie
COPY --from=python:3.15-slim-trixie /usr/local /usr/local
COPY --from=node:26-trixie-slim /usr/local /usr/local
RUN ldconfig && useradd --create-home --uid 1000 node

RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql redis-server \
  && rm -rf /var/lib/apt/lists/*
# pnpm switches to the version that a project asks for. --force replaces the links to Yarn that some Node images have.
RUN npm install --global --force --allow-scripts=pnpm pnpm@12 yarn@1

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
