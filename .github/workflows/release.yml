# For a tag: builds and tries the packages and the image, and attaches them to a draft release.
# It then pushes the image and the chart to the registry of this repository.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04, options: ""}
          # The other files are the same on every architecture.
          - {arch: arm64, runner: ubuntu-24.04-arm, options: --packages}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          version=${GITHUB_REF_NAME#v}
          grep -qxF "  <version>$version</version>" pom.xml || { echo "::error::pom.xml does not have the version $version"; exit 1; }
          echo "VERSION=$version" >>"$GITHUB_ENV"
      - uses: ./.github/actions/tools
      - run: package/build ${{ matrix.options }}
      - name: Build the image
        run: |
          docker build -f package/Dockerfile -t "millrace:$VERSION" --build-arg "VERSION=$VERSION" \
            --build-arg "REVISION=$GITHUB_SHA" --build-arg "SOURCE=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" package/target
          docker run --rm --read-only "millrace:$VERSION" --version
          docker save -o "package/target/image-millrace-$VERSION-${{ matrix.arch }}.tar" "millrace:$VERSION"
          gzip package/target/image-*.tar
      # The tests download their servers only for this architecture.
      - run: package/test --archive
        if: matrix.arch == 'amd64'
      - name: Add the image to the checksums of this architecture
        working-directory: package/target
        run: |
          sha256sum -- image-* >>SHA256SUMS
          mv SHA256SUMS "${{ matrix.arch }}.sha256"
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.arch }}
          path: package/target

  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: docker compose up --detach
      - name: Replicate a document
        timeout-minutes: 3
        run: |
          docker compose exec -T mongo mongosh shop --eval 'db.users.insertOne({name: "Ada"})'
          until docker compose exec -T postgres psql -U postgres shop -c 'SELECT name FROM users' | grep Ada; do sleep 2; done
          curl --fail --retry 20 --retry-delay 2 http://127.0.0.1:3000/health/ready
      - run: docker compose logs
        if: failure()

  draft:
    needs: [build, compose]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cat ./*.sha256 >SHA256SUMS
          rm ./*.sha256
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." ./*

  # Pushes the images that the other jobs have tried, and builds none. The draft has checked their checksums.
  registry:
    needs: [build, compose, draft]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      # A registry accepts only lower-case names.
      - name: Name the image
        run: |
          echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
          echo "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      # The attached chart keeps the name of the attached images. Helm turns `sources` into the link to the repository.
      - name: Make that image the default of the chart
        run: |
          tar -xzf "millrace-$VERSION.tgz"
          sed -i "s|^  repository: millrace$|  repository: $IMAGE|" millrace/values.yaml
          echo "sources: [\"$GITHUB_SERVER_URL/$GITHUB_REPOSITORY\"]" >>millrace/Chart.yaml
          helm package millrace --destination chart
          helm template "chart/millrace-$VERSION.tgz" --set 'env[0].name=MONGO_URI' >rendered.yaml
          grep -F "image: \"$IMAGE:$VERSION\"" rendered.yaml || { echo "::error::the chart does not use $IMAGE:$VERSION"; exit 1; }
      - name: Log in
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Push the image
        run: |
          for arch in amd64 arm64; do
            docker load --input "image-millrace-$VERSION-$arch.tar.gz"
            docker tag "millrace:$VERSION" "$IMAGE:$VERSION-$arch"
            docker push "$IMAGE:$VERSION-$arch"
          done
          docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE:$VERSION-amd64" "$IMAGE:$VERSION-arm64"
      # The chart comes last, so that it never names a missing image.
      - name: Push the chart
        run: helm push "chart/millrace-$VERSION.tgz" "oci://$IMAGE/charts"
