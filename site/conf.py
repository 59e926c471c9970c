"""Sphinx's settings. The source directory is the repository's root, so relative links mean the same as on GitHub."""

import re
from pathlib import Path

from docutils import nodes
from sphinx.addnodes import pending_xref
from sphinx.application import Sphinx

project = "Kvorum"
release = re.findall("<revision>(.*)</revision>", Path("../pom.xml").read_text(encoding="utf-8"))[0]
extensions = ["myst_parser", "sphinx_copybutton", "sphinx_external_toc"]

source_suffix = {".md": "markdown"}
exclude_patterns = [".*", "build", "**/target", "**/src", "**/node_modules"]
external_toc_path = "site/navigation.yml"
myst_heading_anchors = 6
myst_enable_extensions = ["html_image"]
smartquotes = False  # They would turn the two hyphens of a flag into a dash.
highlight_language = "text"
suppress_warnings = ["misc.highlighting_failure"]  # Examples leave parts out.

html_theme = "furo"
html_title = f"{project} {release}"
html_static_path = ["static"]
html_css_files = ["manual.css"]
templates_path = ["templates"]
html_copy_source = False
html_show_copyright = False
html_use_index = False


def resolve_directory_links(app: Sphinx, page: nodes.document) -> None:
    """A link to a directory leads to its README. Without a README, the link becomes text that names the directory.

    MyST handles a link to a source file: it copies the file into the site.
    """
    for link in list(page.findall(pending_xref)):
        if link["refdomain"] is not None:
            continue
        path, absolute = app.env.relfn2path(link["reftarget"])
        if Path(absolute, "README.md").is_file():
            link.attributes.update(refdomain="doc", reftarget=f"{path}/README", reftargetid=None)
        elif Path(absolute).is_dir():
            location = [nodes.Text(" ("), nodes.literal(text=path), nodes.Text(" in the repository)")]
            link.replace_self([*link.children, *location])


def move_anchors_to_headings(app: Sphinx, name: str, template: str, context: dict[str, str], page: object) -> None:
    """Pagefind links to a section only if the heading has the ID. Sphinx gives the ID to the element around it."""
    if "body" in context:
        context["body"] = re.sub(r'<section( id="[^"]+")>(\n.*?<h[2-6])>', r"<section>\2\1>", context["body"])


def weigh_for_search(app: Sphinx, name: str, template: str, context: dict[str, str], page: object) -> None:
    """The search lists the pages for an emergency first, and the internals last."""
    for pages, weight in [
        ("docs/operating/(recovery|troubleshooting)", 3),
        ("ARCHITECTURE|CHANGELOG|docs/(adr|SIMULATION|BUGS)|core|interop|bench", 0.2),
    ]:
        if re.match(pages, name):
            context["body"] = f'<div data-pagefind-weight="{weight}">{context["body"]}</div>'


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", resolve_directory_links)
    app.connect("html-page-context", move_anchors_to_headings)
    app.connect("html-page-context", weigh_for_search)
