    10.000 s  pc gives first job 1, a document for pc (a).
    10.224 s  first accepts job 1.
    10.224 s  first tells pc that job 1 has come (e).
    20.225 s  pc asks first for the image of job 1 (f).
    25.000 s  first stops.
    30.000 s  second stops.
    35.000 s  first runs again.
    76.057 s  first sends pc the image of job 1 (a).
    76.200 s  second runs again.
    76.281 s  Job 1 is delivered, 1 min 06 s after it came.
