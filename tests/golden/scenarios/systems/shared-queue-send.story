     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 passes job 1 on to queue (a).
    10.896 s  queue confirms to server14 that it has job 1 on disk (d).
    10.896 s  server14 accepts job 1.
    10.896 s  queue gives server14 job 1 to send (a).
    11.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    11.790 s  server14 passes job 2 on to queue (a).
    12.000 s  pc52 submits job 3 to server14, a fax for fax57 (a).
    12.475 s  queue confirms to server14 that it has job 2 on disk (d).
    12.475 s  queue gives server15 job 2 to send (a).
    12.479 s  server14 accepts job 2.
    12.890 s  server14 passes job 3 on to queue (a).
    13.578 s  queue confirms to server14 that it has job 3 on disk (d).
    13.578 s  queue gives server16 job 3 to send (a).
    13.581 s  server14 accepts job 3.
    27.509 s  server14 starts sending job 1 to fax57 (k).
    29.191 s  server15 starts sending job 2 to fax57 (k).
    29.846 s  server16 starts sending job 3 to fax57 (k).
    44.653 s  Page 1 of job 1 is confirmed at server14.
    46.335 s  Page 1 of job 2 is confirmed at server15.
    46.990 s  Page 1 of job 3 is confirmed at server16.
    62.947 s  Page 2 of job 1 is confirmed at server14.
    62.947 s  Job 1 is delivered after 52.9 s.
    64.629 s  Page 2 of job 2 is confirmed at server15.
    64.629 s  Job 2 is delivered after 53.6 s.
    65.275 s  server14 tells queue that job 1 has been sent (m).
    65.276 s  server14 can take a fax from queue (l).
    65.278 s  queue acknowledges server14's message about job 1 (y).
    65.278 s  queue tells pc52 that job 1 has been sent (m).
    65.284 s  Page 2 of job 3 is confirmed at server16.
    65.284 s  Job 3 is delivered after 53.3 s.
    66.957 s  server15 tells queue that job 2 has been sent (m).
    66.958 s  server15 can take a fax from queue (l).
    66.960 s  queue acknowledges server15's message about job 2 (y).
    66.960 s  queue tells pc52 that job 2 has been sent (m).
    67.612 s  server16 tells queue that job 3 has been sent (m).
    67.613 s  server16 can take a fax from queue (l).
    67.613 s  queue acknowledges server16's message about job 3 (y).
    67.613 s  queue tells pc52 that job 3 has been sent (m).
