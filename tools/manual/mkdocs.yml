# build_site.py adds the navigation.
site_name: koi
use_directory_urls: false
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.sections, search.highlight]
  palette:
    primary: blue grey
markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
      # The anchors that forges make, so that one link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
