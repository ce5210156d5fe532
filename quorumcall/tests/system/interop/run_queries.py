"""Runs a manual page's SQL blocks in DuckDB, and prints each one's rows as JSON: run_queries.py PAGE"""

import json
import re
import sys
from pathlib import Path

import duckdb

for block in re.findall(r"```sql\n(.*?)```", Path(sys.argv[1]).read_text(), re.DOTALL):
    print(json.dumps(duckdb.execute(block).fetchall(), default=str))
