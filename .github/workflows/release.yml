# Tests, builds and publishes a release on GitHub when a tag such as v1.0.0 is pushed. The package is not published on
# npmjs.com, where the name is taken.
name: Release
on:
  push: { tags: ['v*'] }
permissions: { contents: write, packages: write }
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    env:
      IMAGE: ghcr.io/${{ github.repository }}
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: scripts/release.sh check "$GITHUB_REF_NAME"
      - run: sudo --preserve-env=PATH .ci/run --full
      - run: npm ci
      - run: npm run test:long
      - run: npm run bench -- attacks
        # The times depend on the runner, so they are only reported. test:long has checked that the attacks fail.
        continue-on-error: true
      - run: scripts/release.sh package
      - run: scripts/release.sh windows
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
        id: buildx
      - uses: docker/login-action@v4
        with: { registry: ghcr.io, username: '${{ github.actor }}', password: '${{ github.token }}' }
      - run: scripts/release.sh image "$IMAGE" --platform linux/amd64,linux/arm64 --push
        # Without this, `docker build` uses the default builder, which cannot build two platforms.
        env: { BUILDX_BUILDER: '${{ steps.buildx.outputs.name }}' }
      - run: scripts/release.sh notes | gh release create "$GITHUB_REF_NAME" release/* --notes-file -
        env: { GH_TOKEN: '${{ github.token }}' }
