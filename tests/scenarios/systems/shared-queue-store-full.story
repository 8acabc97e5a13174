     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take a fax from queue (l).
     0.001 s  server16 can take a fax from queue (l).
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 passes job 1 on to queue (a).
    10.896 s  queue confirms to server14 that it has job 1 on disk (d).
    10.896 s  server14 accepts job 1.
    10.896 s  queue gives server14 job 1 to send (a).
    27.166 s  server14 starts sending job 1 to fax57 (k).
    44.310 s  Page 1 of job 1 is confirmed at server14.
    62.604 s  Page 2 of job 1 is confirmed at server14.
    62.604 s  Job 1 is delivered after 52.6 s.
    64.932 s  server14 tells queue that job 1 has been sent (m).
    64.933 s  server14 can take a fax from queue (l).
    64.935 s  queue acknowledges server14's message about job 1 (y).
    64.935 s  queue tells pc52 that job 1 has been sent (m).
    64.939 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    65.386 s  server14 passes job 2 on to queue (a).
    65.835 s  queue confirms to server14 that it has job 2 on disk (d).
    65.835 s  queue gives server15 job 2 to send (a).
    65.838 s  server14 accepts job 2.
    82.105 s  server15 starts sending job 2 to fax57 (k).
    99.249 s  Page 1 of job 2 is confirmed at server15.
   117.543 s  Page 2 of job 2 is confirmed at server15.
   117.543 s  Job 2 is delivered after 1 min 47 s.
   119.871 s  server15 tells queue that job 2 has been sent (m).
   119.872 s  server15 can take a fax from queue (l).
   119.874 s  queue acknowledges server15's message about job 2 (y).
   119.874 s  queue tells pc52 that job 2 has been sent (m).
