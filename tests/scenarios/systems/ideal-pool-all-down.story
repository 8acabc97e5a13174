    10.000 s  pc submits job 1 to first, a fax for pc (a).
    10.224 s  first accepts job 1.
    10.224 s  first notifies pc that job 1 has been received (e).
    20.225 s  pc asks first for the image of job 1 (f).
    25.000 s  first goes down.
    30.000 s  second goes down.
    35.000 s  first is up again.
    76.057 s  first sends pc the image of job 1 (a).
    76.200 s  second is up again.
    76.281 s  Job 1 is delivered after 1 min 06 s.
