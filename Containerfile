# An image that runs faxsim, built from the binaries that .ci/release writes to `dist`:
#   docker build --tag faxsim --file Containerfile dist
#   docker run --rm --volume "$PWD:/work" faxsim run office.toml --report monday
FROM scratch
ARG TARGETARCH
ADD faxsim-linux-${TARGETARCH}.tar.gz /
WORKDIR /work
# The image has no other folder for temporary files.
ENV TMPDIR=/work
ENTRYPOINT ["/faxsim/faxsim"]
