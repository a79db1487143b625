# docker build --build-context mesh=DIR -t NAME .
# docker run --stop-timeout 50 -v NAME:/data -p 8080:8080 NAME
# DIR is a checkout of Mesh for Python. The named volume keeps the data for the next container.

# The build context `mesh` replaces this empty stage. Without the stage, a forgotten option would
# pull an unrelated image of that name.
FROM scratch AS mesh

FROM python:3.15-slim AS build
# Git fetches Mesh packages, and the compiler builds Python packages that have no wheel.
RUN apt-get update && apt-get install -y --no-install-recommends build-essential git
RUN python -m venv /opt/mesh
COPY --from=mesh . /usr/src/mesh
RUN if [ ! -d /usr/src/mesh/meshrt ]; then \
      echo 'Pass --build-context mesh=DIR, where DIR is a checkout of Mesh.' >&2; exit 1; \
    fi
ENV PATH=/opt/mesh/bin:$PATH
# Mesh is not on PyPI. Install it by its path, because anyone could publish a package of its name.
RUN pip install -c /usr/src/mesh/scripts/constraints.txt '/usr/src/mesh[postgres,observe,websocket]'

# For each path dependency outside the project, such as ../money, add a line like the next one, and
# pass --build-context money=../money.
# COPY --from=money . /srv/money
COPY . /srv/app
WORKDIR /srv/app
# The last command makes the files readable, whatever their modes are in the checkout.
RUN if [ -f requirements.txt ]; then pip install -r requirements.txt; fi \
    && meshc deps --locked \
    && pip check \
    && meshc build . -o server.pyz \
    && chmod -R a+rX,go-w /srv

# This must be the image of the build stage, because the program needs the same Python.
FROM python:3.15-slim
# Add the system libraries and programs that the project needs at run time.
RUN apt-get update && apt-get install -y --no-install-recommends tini \
    && rm -rf /var/lib/apt/lists/* \
    && mkdir /data && chown 65534:65534 /data
COPY --from=build /opt/mesh /opt/mesh
COPY --from=build /srv /srv
# Several containers need a PostgreSQL URL in MESH_STORE. Nodes that discover other containers
# refuse the default store in MESH_STORE_DIR, because each container would have its own.
ENV PATH=/opt/mesh/bin:$PATH HOST=0.0.0.0 DATA_DIR=/data MESH_STORE_DIR=/data
VOLUME /data
WORKDIR /srv/app
# The user `nobody`. Kubernetes needs a number to verify `runAsNonRoot`.
USER 65534:65534
EXPOSE 8080
# tini reaps orphans, and makes SIGTERM work before Python has started. With -s, it also reaps them
# on a platform whose own init is process 1.
ENTRYPOINT ["tini", "-s", "--"]
CMD ["/srv/app/server.pyz"]
