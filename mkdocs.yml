# Build the site with "make docs". .ci/build-docs adds the navigation, from docs/README.md.
site_name: Mainstay
site_description: A high-availability cluster manager for Linux
# A browser does not open a local directory's index.html.
use_directory_urls: false

theme:
  name: material
  font: false # the default fonts come from another host
  icon:
    logo: material/sail-boat
  features: [navigation.sections, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

plugins:
  - search:
      # Also find an option that appears as name=value, in a path, or in an agent's name.
      separator: '[\s\-=:/,()]+'

markdown_extensions:
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences # code blocks in lists
  - toc:
      permalink: true
      # The anchors that Git forges generate.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
