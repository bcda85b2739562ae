# The settings of the manual's site. ops/site copies this file beside the pages, and appends the navigation.
site_name: Pontoon
docs_dir: pages
site_dir: ../site
use_directory_urls: false
theme:
  name: material
  font: false # Readers fetch nothing from other hosts.
  features: [navigation.footer, content.code.copy, search.highlight]
markdown_extensions:
  - pymdownx.superfences
  - toc: {permalink: true}
validation:
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
